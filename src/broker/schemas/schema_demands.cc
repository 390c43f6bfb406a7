#include "schemas/schema_demands.h"

#include <fmt/format.h>

#include "tributary/registry/registry.h"

namespace tributary::broker {
namespace {

using DemandKind = SchemaDemand::Part::Kind;

constexpr std::chrono::seconds kLongestSchemaWait{1};
constexpr int64_t kAcceptedForNs = 1'000'000'000;  // a schema may be deleted

// Checks the records of one batch.
class SchemaCheck final : public storage::RecordRule {
 public:
  SchemaCheck(SchemaDemand& demand, bool may_wait) : demand_(demand), may_wait_(may_wait) {}

  bool allows(const wire::RecordView& record) override {
    return meets(demand_.value, record.value, record, schema::Part::kValue) &&
           meets(demand_.key, record.key, record, schema::Part::kKey);
  }

  std::string why_not() const override {
    const bool is_key = refused_ == schema::Part::kKey;
    const SchemaDemand::Part& part = is_key ? demand_.key : demand_.value;
    const std::string wanted = part.kind == DemandKind::kSubject
                                   ? fmt::format("a schema of the subject {}", part.subject)
                                   : "a registered schema";
    const std::string fault =
        named_ ? fmt::format("refers to the schema {}", schema::to_text(*named_)) : "has no schema ID";
    return fmt::format("The {0} {1}, but the topic requires {2} (schema.validation.{0}).",
                       is_key ? "key" : "value", fault, wanted);
  }

  // Set if a refusal may be wrong, because the registry's topics have not been read.
  const std::optional<Error>& doubt() const { return doubt_; }

 private:
  bool meets(SchemaDemand::Part& part, const std::optional<ByteView>& bytes, const wire::RecordView& record,
             schema::Part which) {
    if (part.kind == DemandKind::kNone || !bytes) return true;
    const bool has_last_id = record.header_count == 0 && bytes->size() > sizeof(int32_t) &&
                             (*bytes)[0] == 0 && part.accepted[0] != 0 &&
                             load_be<int32_t>(bytes->data() + 1) == part.accepted[0];
    return has_last_id || look_up(part, record, which);
  }

  bool look_up(SchemaDemand::Part& part, const wire::RecordView& record, schema::Part which) {
    const auto framed = schema::unframe(record, which);
    refused_ = which;
    named_ = framed ? std::optional(framed->schema) : std::nullopt;
    if (!framed) return false;
    const int32_t* id = std::get_if<int32_t>(&framed->schema);
    if (id != nullptr ? std::ranges::count(part.accepted, *id) > 0
                      : last_guid_[static_cast<size_t>(which)] == named_)
      return true;
    if (!is_registered(part) && !(read_again() && is_registered(part))) return false;
    if (id == nullptr) {
      last_guid_[static_cast<size_t>(which)] = named_;
    } else {
      std::shift_right(part.accepted.begin(), part.accepted.end(), 1);
      part.accepted[0] = *id;
    }
    return true;
  }

  bool is_registered(const SchemaDemand::Part& part) const {
    const auto choice = demand_.registry->choose(*named_, part.subject);
    return choice && (part.kind == DemandKind::kRegistered || choice->is_of_subject);
  }

  // Once is enough for a batch. Returns whether there may be news.
  bool read_again() {
    if (std::exchange(has_missed_, true)) return false;
    const Status read =
        may_wait_ ? demand_.registry->follower.catch_up(registry::Follower::Topics::kAll,
                                                        std::chrono::steady_clock::now() + kLongestSchemaWait)
                  : fail(Errc::kWouldBlock, "");
    if (!read) doubt_ = read.error();
    return may_wait_;
  }

  SchemaDemand& demand_;
  const bool may_wait_;
  bool has_missed_ = false;
  std::optional<Error> doubt_;
  std::array<std::optional<schema::SchemaName>, 2> last_guid_;  // that was accepted, by part
  schema::Part refused_ = schema::Part::kValue;
  std::optional<schema::SchemaName> named_;
};

SchemaDemand::Part demand_of_part(const control::ConfigMap& configs, std::string_view setting,
                                  std::string subject) {
  const auto found = configs.find(setting);
  if (found == configs.end() || found->second == "none") return {};
  return {found->second == "subject" ? DemandKind::kSubject : DemandKind::kRegistered, std::move(subject)};
}

}  // namespace

std::optional<storage::Validation> SchemaDemand::validate(MutableBytes batch,
                                                          const storage::LogConfig& config, TimestampMs now,
                                                          storage::ClientTerms terms) {
  const bool may_wait = terms.allowance == nullptr;
  SchemaCheck check(*this, may_wait);
  terms.rule = &check;
  auto result = storage::validate(batch, config, now, terms);
  if (!check.doubt() || (result && *result && may_wait)) return result;
  if (!may_wait) return std::nullopt;
  return tl::unexpected(storage::AppendError{wire::ErrorCode::kNotEnoughReplicas,
                                             "Cannot check the schema of a record: " + check.doubt()->message,
                                             {}});
}

SchemaDemand* SchemaDemands::of(registry::Registry& registry, const control::Image& image, const Uuid& id,
                                std::string_view topic, int64_t now_ns) {
  if (std::exchange(image_offset_, image.offset()) != image.offset() || now_ns >= expires_ns_) {
    by_topic_.clear();
    expires_ns_ = now_ns + kAcceptedForNs;
  }
  const auto [known, is_new] = by_topic_.try_emplace(id);
  if (const control::ConfigMap* configs =
          is_new ? image.find_config(control::ResourceType::kTopic, topic) : nullptr) {
    SchemaDemand demand{
        &registry,
        demand_of_part(*configs, "schema.validation.key", schema::subject_of(topic, schema::Part::kKey)),
        demand_of_part(*configs, "schema.validation.value", schema::subject_of(topic, schema::Part::kValue))};
    if (demand.key.kind != DemandKind::kNone || demand.value.kind != DemandKind::kNone)
      known->second = std::move(demand);
  }
  return known->second ? &*known->second : nullptr;
}

}  // namespace tributary::broker
