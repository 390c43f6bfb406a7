// Records with schemas: `consume` decodes them, and `produce` encodes JSON. One thread.
#pragma once
#include <set>

#include "records/format.h"
#include "records/record_verbs.h"
#include "tributary/ops/schema_verbs.h"

namespace tributary::cli {

// Filters and the decoder read a record in Kafka's encoding, which librdkafka does not give out. The result
// points into `record` and `storage`.
wire::RecordView encoded_view(const RecordView& record, std::vector<uint8_t>& storage);

class RecordDecoding {
 public:
  // Without `guesses`, it decodes only by schemas.
  RecordDecoding(Session& session, bool guesses) : session_(session), guesses_(guesses) {}

  // Sets the record's decoded parts. Notes each guess and each failure once.
  void decode(RecordView& record);

 private:
  std::optional<schema::Decoded> noted(std::optional<schema::Decoded> decoded, std::string_view part,
                                       const RecordView& record);

  Session& session_;
  const bool guesses_;
  std::set<std::string> noted_;
};

// For the key or the value.
class RecordEncoding {
 public:
  static Result<RecordEncoding> open(Session& session, const SchemaChoice& choice, const std::string& topic,
                                     schema::Part part);
  // Replaces JSON by its encoding, if a schema was chosen. Null stays.
  Status encode(std::optional<std::string>& text) const;

 private:
  std::optional<SchemaEncoder> encoder_;
};

}  // namespace tributary::cli
