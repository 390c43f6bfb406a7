// Filters decide which records of a flow are kept. They are expressions in a small language without loops or
// side effects, and are compiled once. Every record gets a verdict, and always the same one, so a flow can be
// replayed.
//
//   json("/event") == "win" and json("/price") > 4.9 or header("trace") exists
//
//   or, and, not, ( )        in order of precedence, lowest first; evaluated from left to right
//   == != < <= > >=          for two numbers or two texts; == and != also for booleans and mixed types
//   in ("a", "b", 3)         equal to one of them
//   =~ "regex"               matches anywhere in a text (RE2: no backtracking)
//   starts_with "text"       for texts
//   contains "text"          a part of a text or number, ignoring case
//   exists                   the field is there; a JSON null is not
//   key, value               texts: the record's bytes. They also equal what a schema makes of them, and the
//                            digits of a binary integer
//   header("name")           the last header of that name, a text
//   json("/a/b/0")           a field of the value, which is JSON or has a schema (RFC 6901)
//   number(json("/a"))       a field, key, value or header if it is a number, or a text that is one
//   timestamp                milliseconds
//   partition, offset        at the source
//   contains("text")         in the key, the value or a header, ignoring case; a number also in binary
//                            (a key or value with a schema is also searched as JSON)
//   sample(n)                one record in n, by its source partition and offset
//   "text" 12 -4.5 true      constants; in texts \" and \\ stand for " and \.
//
// Numbers of any length compare exactly. A comparison is false if a field is missing or the types differ; !=
// is the opposite of ==. A field that is used alone is a condition, which holds if the field is true.
#pragma once
#include <memory>
#include <string>
#include <string_view>

#include "tributary/base/ids.h"
#include "tributary/base/result.h"
#include "tributary/wire/record_batch.h"

namespace tributary::schema {
class Catalog;
}

namespace tributary::link {

// Where the schemas of a topic's records are.
struct TopicSchemas {
  schema::Catalog* catalog = nullptr;  // null: the ids of schemas mean nothing
  std::string_view topic = {};         // the subjects are TOPIC-key and TOPIC-value
};

// What a filter can ask for about a record. The views are only used during evaluate().
struct FilteredRecord {
  const wire::RecordView* record = nullptr;
  TimestampMs timestamp = kNoTimestamp;
  int32_t partition = 0;
  Offset offset = 0;
  // Optional: memory that contains the record. A value with enough of it behind is parsed without a copy.
  ByteView surroundings = {};
  TopicSchemas schemas = {};
};

enum class Verdict {
  kKeep,
  kDrop,
  kUnparsable,  // a field of the value was needed, but neither JSON nor a known schema reads the value
  kUndecided,   // a schema was needed, and the catalog cannot tell now; try again
};

// Returns why a filter cannot read the value of a record.
std::string why_unparsable(const wire::RecordView& record, const TopicSchemas& schemas);

// Counts the records that a filter could not read, and names one of them.
struct UnparsableRecords {
  uint64_t count = 0;
  int32_t partition = 0;
  Offset offset = 0;
  std::string why = {};

  void add(const FilteredRecord& record);
  void add(const UnparsableRecords& others);
  // Such as: partition 0, offset 12: the value is not valid JSON. Empty if there is none.
  std::string example() const;
};

struct FilterProgram;

// A compiled filter. Threads may share it, each with its own Scratch.
class Filter {
 public:
  static constexpr size_t kLongest = 16 << 10;
  // Fails with kInvalidArgument, and says what is wrong and in which column.
  static Result<Filter> compile(std::string_view text, size_t longest = kLongest);
  Filter(Filter&&) noexcept;
  Filter& operator=(Filter&&) noexcept;
  ~Filter();

  class Scratch;
  Verdict evaluate(const FilteredRecord& record, Scratch& scratch) const;
  // Returns whether the filter may have kept an earlier record with the tombstone's key. Its value is
  // unknown, and so are its offset and the headers that the tombstone lacks. Only `value exists` is false.
  bool may_concern(const FilteredRecord& tombstone, Scratch& scratch) const;
  // Returns whether it has only a few conditions and no regular expression. Then it needs little more time
  // than it takes to parse the records.
  bool is_simple() const;
  struct Reads {
    bool value = false, headers = false;
    bool place = false;  // the partition, the offset or the timestamp
  };
  Reads reads() const;

 private:
  explicit Filter(std::unique_ptr<const FilterProgram> program);
  std::unique_ptr<const FilterProgram> program_;
};

// Memory that is reused from record to record. It grows to twice the size of the largest value.
class Filter::Scratch {
 public:
  Scratch();
  ~Scratch();

  // What the catalog said before the last Verdict::kUndecided.
  const Error& why_undecided() const;
  // It keeps up to 64 schemas that the catalog has found. After this call it asks again.
  void forget_schemas();
  void clear();  // also frees the memory

 private:
  friend class Filter;
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace tributary::link
