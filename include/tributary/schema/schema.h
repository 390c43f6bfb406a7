// A parsed schema: Avro, Protobuf or JSON Schema. It never changes, so threads may share it.
#pragma once
#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/result.h"

namespace tributary::schema {

inline constexpr size_t kLongestSchema = 1 << 20;  // bytes of its text
inline constexpr size_t kDeepestSchema = 200;      // levels of brackets in its text
inline constexpr size_t kDeepestValue = 200;       // levels of a record
inline constexpr size_t kLongestJson = 64 << 20;   // of a decoded record

// The limit for a record with so many bytes. Names and defaults could make megabytes of each byte.
constexpr size_t longest_json(size_t bytes) { return std::min(kLongestJson, kLongestSchema + 1024 * bytes); }

enum class Type : uint8_t { kAvro, kProtobuf, kJson };

// As the REST API writes them: AVRO, PROTOBUF and JSON.
std::string_view name_of(Type type);
std::optional<Type> type_named(std::string_view name);

class Columns;
enum class ColumnStyle : uint8_t;
class Seeker;
class Schema;
using SchemaPtr = std::shared_ptr<const Schema>;

// A resolved reference. `name` is Avro's full name, Protobuf's import path, or the value of a $ref.
struct Import {
  std::string name;
  SchemaPtr schema;
};

enum class Form : uint8_t {
  kPlain,       // the registry stores this text
  kNormalized,  // or this one, if the client asks for it
  kSerialized,  // a FileDescriptorProto in base64; for other types the same as kPlain
  kResolved,    // Avro with its references written inline; for other types the same as kPlain
  // These two write each map of Protobuf as map<…>. For other types they are the same as kPlain.
  kEntriesCounted,    // message indexes count the entry type of a map; earlier versions stored this text
  kEntriesUncounted,  // they do not
  kByKind,  // only to compare Protobuf, as Java's client prints it: with the oneofs behind the other fields
};

// Confluent's compatibilityPolicy. It matters only for JSON Schema.
enum class Policy : uint8_t {
  kStrict,
  kLenient,  // properties may come and go, whether the object is open or closed
};

class Schema {
 public:
  virtual ~Schema() = default;
  virtual Type type() const = 0;
  // Only the direct ones. Each has its own.
  const std::vector<Import>& imports() const { return imports_; }

  virtual std::string print(Form form) const = 0;

  // Returns why data of `writer`, which has the same type, cannot be read with this schema. Each sentence
  // names a path and a rule. Empty: it can be read. Fails with kTooLarge if the comparison takes too many
  // steps.
  Result<std::vector<std::string>> why_cannot_read(const Schema& writer,
                                                   Policy policy = Policy::kStrict) const {
    return compare(writer, policy);
  }

  // In these three, `data` is what follows the schema's id in a record. For Protobuf it begins with the
  // indexes of the message. Data that does not fit is kCorruption, and JSON that does not fit is
  // kInvalidArgument. The message names the place. After a failure `out` is as it was.
  virtual Status to_json(ByteView data, std::string& out) const = 0;
  // `message` names one of Protobuf's messages. Empty: the first one.
  virtual Status from_json(std::string_view json, std::string_view message,
                           std::vector<uint8_t>& data) const = 0;
  // Returns the typed fields of such data (schema/columns.h). The schema must outlive them. Fails with
  // kUnsupported if there are none.
  virtual Result<std::unique_ptr<Columns>> columns(ByteView data, ColumnStyle style) const = 0;
  // Returns the full name of the data's Protobuf message, or nothing. Data of one name has the same columns.
  virtual std::string_view message_of(ByteView /*data*/) const { return {}; }
  // Null if fields can be found only in what to_json() makes. It lives as long as the schema.
  virtual const Seeker* seeker() const { return nullptr; }

 protected:
  explicit Schema(std::vector<Import> imports) : imports_(std::move(imports)) {}

 private:
  virtual Result<std::vector<std::string>> compare(const Schema& writer, Policy policy) const = 0;

  const std::vector<Import> imports_;
};

// Fails with kInvalidArgument and names the place of the fault, or with kTooLarge beyond a limit. It never
// opens a file or a URL.
Result<SchemaPtr> parse(Type type, std::string_view text, std::vector<Import> imports);

}  // namespace tributary::schema
