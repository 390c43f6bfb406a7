#include "tributary/control/image_builder.h"

#include <fmt/format.h>

#include "image/replay_handlers.h"
#include "tributary/base/assert.h"
#include "tributary/security/rules.h"

namespace tributary::control {

ImageBuilder::ImageBuilder(ReplayOptions options) : options_(options) {}

ImageBuilder::ImageBuilder(ReplayOptions options, const Image& image)
    : options_(options), state_(image), kraft_version_(image.kraft_version()) {}

void ImageBuilder::reset() { *this = ImageBuilder(options_); }

Status ImageBuilder::apply(ByteView value) {
  namespace md = wire::metadata;
  TRIBUTARY_ASSIGN(const RecordFrame frame, parse_frame(value));
  has_news_ |= frame.type != md::NoOpRecord::kType;
  const auto replay = [&]<typename Record>(std::type_identity<Record>) -> Status {
    TRIBUTARY_ASSIGN(const Record record, decode_record<Record>(frame));
    return Handlers::on(*this, record);
  };
  switch (frame.type) {
    case md::RegisterBrokerRecord::kType:
      return replay(std::type_identity<md::RegisterBrokerRecord>{});
    case md::UnregisterBrokerRecord::kType:
      return replay(std::type_identity<md::UnregisterBrokerRecord>{});
    case md::TopicRecord::kType:
      return replay(std::type_identity<md::TopicRecord>{});
    case md::PartitionRecord::kType:
      return replay(std::type_identity<md::PartitionRecord>{});
    case md::ConfigRecord::kType:
      return replay(std::type_identity<md::ConfigRecord>{});
    case md::PartitionChangeRecord::kType:
      return replay(std::type_identity<md::PartitionChangeRecord>{});
    case md::FenceBrokerRecord::kType:
      return replay(std::type_identity<md::FenceBrokerRecord>{});
    case md::UnfenceBrokerRecord::kType:
      return replay(std::type_identity<md::UnfenceBrokerRecord>{});
    case md::RemoveTopicRecord::kType:
      return replay(std::type_identity<md::RemoveTopicRecord>{});
    case md::FeatureLevelRecord::kType:
      return replay(std::type_identity<md::FeatureLevelRecord>{});
    case md::ProducerIdsRecord::kType:
      return replay(std::type_identity<md::ProducerIdsRecord>{});
    case md::BrokerRegistrationChangeRecord::kType:
      return replay(std::type_identity<md::BrokerRegistrationChangeRecord>{});
    case md::NoOpRecord::kType:
      return replay(std::type_identity<md::NoOpRecord>{});
    case md::ZkMigrationStateRecord::kType:
      return replay(std::type_identity<md::ZkMigrationStateRecord>{});
    case md::BeginTransactionRecord::kType:
      return replay(std::type_identity<md::BeginTransactionRecord>{});
    case md::EndTransactionRecord::kType:
      return replay(std::type_identity<md::EndTransactionRecord>{});
    case md::AbortTransactionRecord::kType:
      return replay(std::type_identity<md::AbortTransactionRecord>{});
    case md::ClearElrRecord::kType:
      return replay(std::type_identity<md::ClearElrRecord>{});
    case md::AccessControlEntryRecord::kType:
      return replay(std::type_identity<md::AccessControlEntryRecord>{});
    case md::RemoveAccessControlEntryRecord::kType:
      return replay(std::type_identity<md::RemoveAccessControlEntryRecord>{});
    default:
      break;
  }
  if (is_kept_type(frame.type)) return Handlers::keep(*this, frame, value);
  return fail(Errc::kUnsupported,
              fmt::format("this version does not support metadata records of type {}", frame.type));
}

void ImageBuilder::set_kraft_version(int16_t level) {
  has_news_ |= std::exchange(kraft_version_, level) != level;
}

Result<ImagePtr> ImageBuilder::publish(Offset offset, LeaderEpoch epoch) {
  if (!in_transaction() && !waiting_.empty()) {
    const auto& [id, partition] = waiting_.begin()->first;
    return fail(Errc::kCorruption,
                fmt::format("the metadata log has partition {} of topic {}, but not all partitions before it",
                            partition, id.to_string()));
  }
  if (!options_.accepts_rules && state_.rules().size() > 0) {
    return fail(
        Errc::kUnsupported,
        "the cluster has ACLs, which this node does not enforce: all clients would have all permissions. Set "
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer and super.users, or "
        "set allow_unenforced_acls=true to start anyway");
  }
  for (const auto& [id, topic] : open_topics_)
    TRIBUTARY_ASSERT(state_.find_topic(id) == topic, "changes of {} would be lost", topic->name);
  open_topics_.clear();
  has_news_ = false;
  auto image = std::make_shared<Image>(in_transaction() ? *before_transaction_ : state_);
  image->offset_ = offset;
  image->epoch_ = epoch;
  image->kraft_version_ = kraft_version_;
  return image;
}

Status ImageBuilder::Handlers::on(ImageBuilder& builder, const wire::metadata::BeginTransactionRecord&) {
  if (builder.in_transaction())
    return fail(Errc::kCorruption, "a metadata transaction begins inside another one");
  builder.open_topics_.clear();
  builder.before_transaction_ = builder.state_;
  return {};
}

Status ImageBuilder::Handlers::on(ImageBuilder& builder, const wire::metadata::EndTransactionRecord&) {
  if (!builder.in_transaction())
    return fail(Errc::kCorruption, "the metadata log ends a transaction that has not begun");
  builder.before_transaction_.reset();
  return {};
}

Status ImageBuilder::Handlers::on(ImageBuilder& builder, const wire::metadata::AbortTransactionRecord&) {
  if (!builder.in_transaction())
    return fail(Errc::kCorruption, "the metadata log aborts a transaction that has not begun");
  builder.open_topics_.clear();
  builder.waiting_.clear();
  builder.state_ = *builder.before_transaction_;
  builder.before_transaction_.reset();
  return {};
}

Status ImageBuilder::Handlers::on(ImageBuilder&, const wire::metadata::NoOpRecord&) { return {}; }

// These records are left over from a migration from ZooKeeper. They have no effect any more.
Status ImageBuilder::Handlers::on(ImageBuilder&, const wire::metadata::ZkMigrationStateRecord&) { return {}; }

}  // namespace tributary::control
