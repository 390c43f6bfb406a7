#include "tributary/link/filter_batches.h"

#include "tributary/schema/catalog.h"

#include "tributary/wire/batch_rewrite.h"

namespace tributary::link {
namespace {

// Writes the filtered batches. Adjacent batches without any records left are combined into one gap.
class Output {
 public:
  explicit Output(std::vector<uint8_t>& out) : out_(out) {}

  void drop(const wire::BatchView& batch) {
    if (first_ >= 0 && (epoch_ != batch.leader_epoch() || batch.last_offset() - first_ > INT32_MAX))
      end_gap();
    if (first_ < 0) {
      const bool is_uncompacted =
          batch.record_count() > batch.last_offset_delta() && !batch.has_delete_horizon();
      first_ = batch.base_offset();
      base_timestamp_ = is_uncompacted ? batch.base_timestamp() : kNoTimestamp;
    }
    last_ = batch.last_offset();
    epoch_ = batch.leader_epoch();
  }
  void keep(ByteView bytes) {
    end_gap();
    out_.insert(out_.end(), bytes.begin(), bytes.end());
    kept_ += bytes.size();
  }
  void keep(const wire::BatchView& batch, std::span<const wire::RecordView> records) {
    end_gap();
    const size_t start = out_.size();
    // This could fail only for an unknown codec, but the records have already been decompressed with it.
    (void)wire::rewrite_batch(batch, records, std::nullopt, out_);
    kept_ += out_.size() - start;
  }
  void end_gap() {
    if (first_ >= 0) wire::write_gap(first_, last_, epoch_, out_, base_timestamp_);
    first_ = -1;
  }
  size_t kept() const { return kept_; }

 private:
  std::vector<uint8_t>& out_;
  size_t kept_ = 0;
  Offset first_ = -1;  // of the open gap; -1: there is none
  Offset last_ = -1;
  LeaderEpoch epoch_ = kNoLeaderEpoch;
  TimestampMs base_timestamp_ = kNoTimestamp;  // for link/witness.h
};

// The source may have no registry, or may not have read its newest schemas yet. So it passes on a record with
// an unknown id, and the target decides.
class DoubtingCatalog final : public schema::Catalog {
 public:
  explicit DoubtingCatalog(schema::Catalog* known) : known_(known) {}

  Result<schema::SchemaPtr> find(const schema::SchemaName& name, std::string_view subject) override {
    if (known_ == nullptr) return fail(Errc::kInvalidArgument, "there is no schema registry to ask");
    auto found = known_->find(name, subject);
    if (!found && found.error().code == Errc::kNotFound) found.error().code = Errc::kInvalidArgument;
    return found;
  }

 private:
  schema::Catalog* known_;
};

}  // namespace

size_t filter_batches(ByteView batches, const Filter& filter, int32_t partition, size_t inflated_limit,
                      RecordSelector& selector, std::vector<uint8_t>& out, TopicSchemas schemas,
                      bool is_table) {
  DoubtingCatalog catalog(schemas.catalog);
  schemas.catalog = &catalog;
  const RecordSelector::Selection question{
      .filter = &filter,
      .partition = partition,
      .inflation = {.limit = inflated_limit, .copies = wire::kCopiesToRewrite},
      .schemas = schemas,
      .keeps_tombstones = is_table,
      .is_table = is_table};
  Output output(out);
  for (size_t read = 0; !batches.empty() && read < kMostFilteredBytes; read += selector.read_bytes()) {
    selector.forget();
    const auto batch = wire::BatchView::parse(batches);
    if (!batch) {
      output.keep(batches);
      break;
    }
    batches = batches.subspan(batch->size());
    const bool stays = batch->is_control() || !selector.select(*batch, question) || selector.keeps_all();
    if (stays) {
      output.keep(batch->bytes());
    } else if (selector.kept().empty()) {
      output.drop(*batch);
    } else {
      output.keep(*batch, selector.kept());
    }
  }
  selector.forget();
  output.end_gap();
  return output.kept();
}

}  // namespace tributary::link
