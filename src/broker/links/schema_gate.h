// Lets a copy take only batches whose schemas have arrived. The others are fetched again. So this cluster can
// decode every record that it has, even if the source is lost the next moment. Runs on the copy's shard.
#pragma once
#include <set>

#include "links/schema_uses.h"
#include "schemas/source_schemas.h"
#include "tributary/replica/fetch_target.h"

namespace tributary::broker {

class SchemaGate final : public replica::FetchTarget {
 public:
  // `copy` must outlive the gate.
  SchemaGate(replica::FetchTarget& copy, std::shared_ptr<SourceSchemas> source_schemas, size_t inflated_limit)
      : copy_(copy), source_schemas_(std::move(source_schemas)), inflated_limit_(inflated_limit) {}

  // To be called with the records of each response. The result must be read before on_answer().
  std::shared_ptr<SchemaUses> expect(ByteView batches) {
    return uses_ = std::make_shared<SchemaUses>(batches, inflated_limit_);
  }

  replica::FetchAction begin() const override { return copy_.begin(); }
  replica::FetchPosition position() const override { return copy_.position(); }
  void on_response(const replica::ResponseTimes& times) override;
  void on_no_news(TimestampMs asked_ms) override { copy_.on_no_news(asked_ms); }
  replica::FetchAction on_answer(const wire::FetchResponse::PartitionData& answer) override;

 private:
  bool is_settled(const schema::SchemaName& name, Offset offset);
  replica::FetchAction hold_back(wire::FetchResponse::PartitionData answer, size_t passing_bytes,
                                 const schema::SchemaName& missing);

  replica::FetchTarget& copy_;
  const std::shared_ptr<SourceSchemas> source_schemas_;
  const size_t inflated_limit_;
  std::shared_ptr<SchemaUses> uses_;
  std::set<schema::SchemaName> settled_;  // they have arrived, or the source does not have them
  TimestampMs settled_since_ms_ = 0;
  // The schemas of the records below `until` were registered before the question was asked.
  struct Question {
    uint64_t number;
    Offset until;
  };
  std::optional<Question> question_;
  Offset checked_until_ = -1;
};

}  // namespace tributary::broker
