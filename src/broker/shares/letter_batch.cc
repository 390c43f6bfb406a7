#include "shares/letter_batch.h"

#include "activity/traffic.h"
#include "shares/shard_shares.h"
#include "tributary/net/peer_frame.h"
#include "tributary/wire/single_produce.h"

namespace tributary::broker {
namespace {

// Runs on the shard of the letters' partition, and reports to `home`.
class LetterAppend final : public replica::AppendObserver, public std::enable_shared_from_this<LetterAppend> {
 public:
  LetterAppend(Shard& home, LetterBatch::Letters letters) : home_(home), letters_(std::move(letters)) {}

  void start(Shard& here) {
    replica::Partition* partition = here.locate(letters_.topic, letters_.partition).partition;
    if (partition == nullptr) return end(wire::ErrorCode::kNotLeaderOrFollower);
    if (partition->is_mirror || partition->is_restoring)
      return end(wire::ErrorCode::kInvalidRequest, "it is a mirror, or is being restored");
    if (partition->is_blocked) return end(wire::ErrorCode::kInvalidRequest, "a failback blocks writes to it");
    const TimestampMs now = here.node().clock.wall_ms();
    std::optional<storage::Validation> validated;
    if (SchemaDemand* demand = here.shares().dead_letters().demand_of(*partition)) {
      validated = demand->validate(letters_.batch, partition->log().config(), now,
                                   {nullptr, wire::IfLarge::kOverdraw, &here.inflation()});
      if (!validated)
        return end(wire::ErrorCode::kInvalidRecord,
                   "a record refers to an unknown schema; see schema.validation.*");
    }
    Intake intake(*partition);
    const auto staged = partition->append(letters_.batch, replica::Acks::kAll, now, shared_from_this(), 0,
                                          storage::AppendOrigin::kClient, std::move(validated));
    if (!staged) return end(staged.error().code, staged.error().message);
    intake.add_to(here.traffic());
    here.schedule_write(*partition);
  }

 private:
  void on_append_done(uint32_t, wire::ErrorCode error, const storage::AppendInfo&) override { end(error); }
  void end(wire::ErrorCode error, std::string why = {}) {
    home_.post(
        [done = std::exchange(letters_.done, nullptr), error, why = std::move(why)] { done(error, why); });
  }

  Shard& home_;
  LetterBatch::Letters letters_;
};

}  // namespace

bool LetterBatch::add(Letters& letters) {
  if (letters_) return false;
  letters_ = std::move(letters);
  return true;
}

void LetterBatch::run_here(Shard& shard) {
  const size_t owner = shard.locate(letters_->topic, letters_->partition).shard;
  shard.submit(owner, [append = std::make_shared<LetterAppend>(shard, std::move(*letters_))](Shard& here) {
    append->start(here);
  });
}

void LetterBatch::encode(wire::Writer& out, int16_t version) const {
  wire::single_produce(letters_->topic, letters_->partition, letters_->batch, kTimeoutMs)
      .encode(out, version);
}

Status LetterBatch::take(Result<ByteView>& response, int16_t version, int32_t correlation) {
  wire::ProduceResponse decoded;
  TRIBUTARY_TRY(net::decode_answer(response, decoded, version, correlation));
  TRIBUTARY_ASSIGN(const auto* outcome, wire::single_outcome(decoded));
  std::exchange(letters_, {})->done(outcome->error_code, std::string(outcome->error_message.value_or("")));
  return {};
}

void LetterBatch::fail(wire::ErrorCode error) {
  if (letters_) std::exchange(letters_, {})->done(error, "");
}

}  // namespace tributary::broker
