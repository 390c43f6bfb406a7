#include "shares/dead_letters.h"

#include "cluster/auto_created_topic.h"
#include "cluster/remote_controller.h"
#include "shares/letter_batch.h"
#include "shares/shard_shares.h"
#include "tributary/share/letters.h"

namespace tributary::broker {

class DeadLetters::Attempt : public std::enable_shared_from_this<Attempt> {
 public:
  Attempt(DeadLetters& owner, share::Key key, control::ShareSettings settings,
          std::vector<share::Failed> failed, Done done)
      : owner_(owner),
        key_(std::move(key)),
        settings_(std::move(settings)),
        failed_(std::move(failed)),
        done_(std::move(done)) {}

  void begin() {
    const std::string& topic = settings_.dead_letter_topic;
    if (topic.empty()) return done_(failed_);
    std::string fault =
        control::dead_letter_fault(*shard_.image(), shard_.values(), shard_.node().node_id, topic);
    if (!fault.empty()) return give_up(std::move(fault));
    if (!shard_.image()->find_topic(topic)) {
      owner_.create(topic);
      return give_up(fmt::format("the topic {} is being created", topic));
    }
    const replica::Partition* source = shard_.find_partition(key_.topic, key_.partition);
    if (source == nullptr) return give_up("this broker no longer has the partition");
    source_ = source->name().topic;
    if (source_ == topic) return done_(failed_);  // they are dead letters already, and would multiply
    settings_.copies_records ? read(*source) : send();
  }

 private:
  void give_up(std::string why) { done_(fail(Errc::kIo, std::move(why))); }

  void read(const replica::Partition& source) {
    constexpr size_t kReadBytes = 512 << 10;
    const Offset from = failed_.front().first;
    // A new leader's high watermark can be below records that its predecessor has delivered.
    if (from >= source.high_watermark() && from < source.log().end_offset())
      return give_up("the partition's new leader waits for its followers before it can read the records");
    if (from >= source.log().last_stable_offset(source.high_watermark()) && from < source.high_watermark())
      return give_up("a transaction before or around the failed records is still open");
    auto plan =
        plan_share_read(shard_, source, {from, kReadBytes, storage::Isolation::kCommitted, true}, [] {});
    const bool is_gone = plan ? plan->gone_until.has_value() : plan.error().code == Errc::kOutOfRange;
    if (is_gone) {
      copied_until_ = plan ? *plan->gone_until : from + 1;
      return send();
    }
    if (!plan || !plan->read)
      return give_up(plan ? "the archive is loading the records" : plan.error().message);
    inflated_limit_ = source.log().config().inflated_limit;
    net::post_at_low_priority(
        shard_.node().read_pool, [self = shared_from_this(), from, read = std::move(*plan->read)]() mutable {
          auto records = read_share_records(read, from, storage::ReadMode::kBlocking);
          Shard& here = self->shard_;
          here.post([self = std::move(self), records = std::move(records)] { self->take(records); });
        });
  }

  // A group may have read aborted records. They get no letters, because a replay would make them valid.
  void take(const Result<ShareRecords>& records) {
    if (!records) return give_up(records.error().message);
    records_ = *records;
    const std::vector<share::LogBatch> batches = records_.batches();
    const auto unwanted = std::ranges::find_if(
        batches, [this](const share::LogBatch& one) { return one.is_void && one.last >= records_.from; });
    if (unwanted != batches.end() && unwanted->first <= records_.from) {
      share::Failed aborted = failed_.front();
      aborted.last = std::min(aborted.last, unwanted->last);
      return done_(std::vector{aborted});
    }
    copied_until_ = unwanted != batches.end() ? unwanted->first
                    : batches.empty()         ? records_.from + 1
                                              : batches.back().last + 1;
    send();
  }

  void send() {
    const control::TopicPtr topic = shard_.image()->find_topic(settings_.dead_letter_topic);
    if (!topic) return give_up("its topic has been deleted");
    const size_t index = static_cast<size_t>(key_.partition) % topic->partitions.size();
    share::Letters letters =
        share::write_letters({key_.group, source_, key_.partition, settings_.delivery_limit,
                              shard_.node().clock.wall_ms(), settings_.copies_records},
                             failed_, {records_.bytes, copied_until_, inflated_limit_}, form_);
    if (letters.batch.empty()) return done_(letters.written);
    LetterBatch::Letters item{
        topic->name, static_cast<int32_t>(index), std::move(letters.batch),
        [self = shared_from_this(), written = std::move(letters.written)](
            wire::ErrorCode error, const std::string& why) { self->sent(error, why, written); }};
    owner_.sender_.add<LetterBatch>(topic->partitions[index].leader, item);
  }

  void sent(wire::ErrorCode error, const std::string& why, const std::vector<share::Failed>& written) {
    if (error == wire::ErrorCode::kMessageTooLarge && form_ != share::LetterForm::kOneBare) {
      form_ = static_cast<share::LetterForm>(static_cast<int>(form_) + 1);
      return send();
    }
    if (error != wire::ErrorCode::kNone)
      return give_up(fmt::format("{} returned {}{}{}", settings_.dead_letter_topic, wire::error_name(error),
                                 why.empty() ? "" : ": ", why));
    if (form_ == share::LetterForm::kOneBare && shard_.node().storage_log.allow(shard_.now_ns()))
      spdlog::warn(
          "the dead-letter record for offset {} of {}-{} has no key and no value, because the record is too "
          "large for the max.message.bytes of {}",
          written.front().first, source_, key_.partition, settings_.dead_letter_topic);
    for (const share::Failed& some : written)
      shard_.shares().probe().dead_letters.add_unshared(static_cast<uint64_t>(some.last - some.first) + 1);
    done_(written);
  }

  DeadLetters& owner_;
  Shard& shard_ = owner_.shard_;
  const share::Key key_;
  const control::ShareSettings settings_;
  const std::vector<share::Failed> failed_;
  const Done done_;
  std::string source_;
  ShareRecords records_;
  Offset copied_until_ = INT64_MAX;
  size_t inflated_limit_ = 0;
  share::LetterForm form_ = share::LetterForm::kMany;
};

DeadLetters::DeadLetters(Shard& shard, ClusterService& cluster, SchemaService& schemas)
    : shard_(shard), cluster_(cluster), schemas_(schemas), sender_(shard, LetterBatch::kProtocol) {}

void DeadLetters::write(const share::Key& key, const control::ShareSettings& settings,
                        std::vector<share::Failed> failed, Done done) {
  shard_.schedule([attempt = std::make_shared<Attempt>(*this, key, settings, std::move(failed),
                                                       std::move(done))] { attempt->begin(); });
}

SchemaDemand* DeadLetters::demand_of(const replica::Partition& partition) {
  registry::Registry* registry = schemas_.registry();
  if (registry == nullptr) return nullptr;
  return demands_.of(*registry, *shard_.image(), partition.topic_id(), partition.name().topic,
                     shard_.now_ns());
}

void DeadLetters::create(const std::string& topic) {
  net::post(shard_.node().control, [&cluster = cluster_, name = std::make_shared<std::string>(topic)] {
    wire::CreateTopicsRequest request;
    request.topics.push_back(auto_created_topic(*name, *cluster.node.values));
    request.topics.back().configs.push_back({"errors.deadletterqueue.group.enable", "true", {}});
    request.topics.back().configs.push_back({"cleanup.policy", "delete", {}});
    cluster.remote_controller->create_topics(
        std::move(request), [name](const wire::CreateTopicsResponse* made) {
          if (made == nullptr || made->topics.empty()) return;
          const auto& result = made->topics.front();
          if (result.error_code != wire::ErrorCode::kNone &&
              result.error_code != wire::ErrorCode::kTopicAlreadyExists)
            spdlog::warn("cannot create the dead-letter topic {}: {}", *name,
                         result.error_message.value_or(wire::error_name(result.error_code)));
        });
  });
}

}  // namespace tributary::broker
