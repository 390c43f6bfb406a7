#include "tributary/link/failback.h"

#include "json_fields.h"
#include "tributary/base/crc32c.h"
#include "tributary/link/definition.h"
#include "tributary/reports/report.h"

namespace tributary::link {
namespace {

constexpr Choice<FailbackStep> kFailbackSteps[] = {
    {"none", FailbackStep::kNone},         {"awaiting", FailbackStep::kAwaiting},
    {"closing", FailbackStep::kClosing},   {"handed-over", FailbackStep::kHandedOver},
    {"saving", FailbackStep::kSaving},     {"cutting", FailbackStep::kCutting},
    {"lowering", FailbackStep::kLowering}, {"done", FailbackStep::kDone}};

// The text of an order or a cut.
struct FailbackText {
  FailbackOrder order;
  std::string step;
  reports::RawJson record;
  TimestampMs time_ms = 0;

  void fields(auto& f) {
    f.required("link", order.link);
    f("id", order.id, "topic_id", order.topic_id, "step", step);
    if (f.has(order.is_named)) f("named", order.is_named);
    if (f.has(order.is_lossless)) f("lossless", order.is_lossless);
    if (f.has(order.takes_back)) f("takes_back", order.takes_back);
    if (f.has(order.is_handover)) f("handover", order.is_handover, "receiver", order.receiver);
    if (f.has(!order.replaced_by.empty())) f("replaced_by", order.replaced_by);
    if (f.has(!order.refusal.empty())) f("refusal", order.refusal);
    if (f.has(!record.text.empty())) f("record", record, "trimmed", order.trimmed, "lacking", order.lacking);
    if (f.has(!order.tails.empty()))
      f("saved_topic", order.saved_topic, "kept_topic", order.kept_topic, "tails", order.tails);
    if (f.has(time_ms > 0)) f("time_ms", time_ms);
  }
};

bool are_in_order(const std::vector<Tail>& tails) {
  const auto is_sound = [](const Tail& tail) {
    return tail.partition >= 0 && tail.start >= 0 && tail.common >= 0 &&
           std::ranges::is_sorted(tail.split, {}, &SplitTransaction::producer);
  };
  return std::ranges::all_of(tails, is_sound) &&
         std::ranges::adjacent_find(tails, std::greater_equal(), &Tail::partition) == tails.end();
}

Result<FailbackText> parse_failback(std::string_view json, bool is_cut) {
  TRIBUTARY_ASSIGN(FailbackText text, reports::read_parts<FailbackText>({std::string(json)}, -1));
  const auto step = std::ranges::find(kFailbackSteps, text.step, &Choice<FailbackStep>::name);
  if (step == std::end(kFailbackSteps) || (step->value >= FailbackStep::kCutting) != is_cut)
    return wrong("step", fmt::format("\"{}\" is not a valid value", text.step));
  text.order.step = step->value;
  if (!are_in_order(text.order.tails)) return wrong("tails", "expected offsets, in ascending order");
  if (!text.record.text.empty()) {
    TRIBUTARY_ASSIGN(text.order.record, parse_mirror_topic(text.record.text));
  }
  if (step->value == FailbackStep::kSaving && !text.order.record) return wrong("record", "required");
  return text;
}

std::string piece_key(const std::string& key, size_t number) {
  return number == 0 ? key : fmt::format("{}/{}", key, number);
}

template <typename Value>
void read_long_values(const control::ConfigMap& defaults, std::string_view prefix,
                      const Failbacks::ByTopic<Value>& before, Failbacks::ByTopic<Value>& now,
                      std::vector<std::string>& leftovers, Value (*parse)(std::string_view)) {
  for (auto at = defaults.lower_bound(prefix); at != defaults.end() && at->first.starts_with(prefix); ++at) {
    const std::string& key = at->first;
    if (const size_t slash = key.find('/'); slash != std::string::npos) {
      if (!defaults.contains(key.substr(0, slash))) leftovers.push_back(key);
      continue;
    }
    std::string text = at->second, topic = key.substr(prefix.size());
    for (size_t i = 1; defaults.contains(piece_key(key, i)); ++i) text += defaults.at(piece_key(key, i));
    const auto known = before.find(topic);
    now[std::move(topic)] =
        known != before.end() && known->second->text == text
            ? known->second
            : std::make_shared<Failbacks::Stored<Value>>(Failbacks::Stored<Value>{parse(text), text});
  }
}

FailbackOrder order_or_block(std::string_view text) {
  return parse_failback_order(text).value_or(FailbackOrder{{.step = FailbackStep::kClosing}});
}

Cut cut_or_nothing(std::string_view text) {
  return parse_cut(text).value_or(Cut{{.step = FailbackStep::kDone}});
}

}  // namespace

std::string_view name_of(FailbackStep step) { return name_of(kFailbackSteps, step); }

const Tail* Failback::tail_of(int32_t partition) const {
  const auto found = std::ranges::lower_bound(tails, partition, {}, &Tail::partition);
  return found == tails.end() || found->partition != partition ? nullptr : &*found;
}

FailbackOrder FailbackOrder::refused(std::string why) const {
  FailbackOrder ended{{link, id, topic_id}};
  ended.replaced_by = replaced_by;
  ended.refusal = std::move(why);
  return ended;
}

bool Cut::covers(int32_t partition, Offset common, Offset log_end, LeaderEpoch epoch) const {
  const Tail* tail = tail_of(partition);
  return tail != nullptr && tail->common <= common && log_end <= tail->end && raw(epoch) <= tail->epoch;
}

Result<FailbackOrder> parse_failback_order(std::string_view json) {
  TRIBUTARY_ASSIGN(FailbackText text, parse_failback(json, false));
  return std::move(text.order);
}

Result<Cut> parse_cut(std::string_view json) {
  TRIBUTARY_ASSIGN(const FailbackText text, parse_failback(json, true));
  return Cut{static_cast<const Failback&>(text.order), text.time_ms};
}

std::string to_json(const FailbackOrder& order) {
  return reports::to_text(
      FailbackText{order, std::string(name_of(order.step)), {order.record ? to_json(*order.record) : ""}});
}

std::string to_json(const Cut& cut) {
  return reports::to_text(FailbackText{
      FailbackOrder{static_cast<const Failback&>(cut)}, std::string(name_of(cut.step)), {}, cut.time_ms});
}

std::string failback_key(std::string_view topic) { return fmt::format("{}{}", kFailbackPrefix, topic); }
std::string cut_key(std::string_view topic) { return fmt::format("{}{}", kCutPrefix, topic); }
std::string standby_key(std::string_view link) { return fmt::format("{}{}", kStandbyPrefix, link); }

void set_long_value(SettingsStep& step, const control::ConfigMap* present, const std::string& key,
                    const std::optional<std::string>& value) {
  size_t number = 0;
  for (; value && number * kLongestConfigValue < value->size(); ++number)
    step.emplace_back(piece_key(key, number),
                      value->substr(number * kLongestConfigValue, kLongestConfigValue));
  for (; present != nullptr && present->contains(piece_key(key, number)); ++number)
    step.emplace_back(piece_key(key, number), std::nullopt);
}

FailbacksPtr Failbacks::read(const control::ConfigMap* defaults, const FailbacksPtr& before) {
  const Failbacks nothing, &known = before ? *before : nothing;
  auto now = std::make_shared<Failbacks>();
  if (defaults != nullptr) {
    read_long_values(*defaults, kFailbackPrefix, known.orders, now->orders, now->leftovers, order_or_block);
    read_long_values(*defaults, kCutPrefix, known.cuts, now->cuts, now->leftovers, cut_or_nothing);
  }
  const bool is_same =
      now->orders == known.orders && now->cuts == known.cuts && now->leftovers == known.leftovers;
  return is_same && before ? before : now;
}

const FailbackOrder* Failbacks::order_of(std::string_view topic) const {
  const auto found = orders.find(topic);
  return found == orders.end() ? nullptr : found->second.get();
}

const Cut* Failbacks::cut_of(std::string_view topic) const {
  const auto found = cuts.find(topic);
  return found == cuts.end() ? nullptr : found->second.get();
}

const Cut* Failbacks::cut_of(std::string_view topic, const Uuid& id) const {
  const Cut* cut = cut_of(topic);
  return cut != nullptr && cut->topic_id == id ? cut : nullptr;
}

std::string Failbacks::lowering_mark() const {
  std::string all;
  for (const auto& [topic, cut] : cuts)
    if (cut->step == FailbackStep::kLowering) all += fmt::format("{}/{}/{} ", topic, cut->id, cut->time_ms);
  return all.empty() ? "" : fmt::format("{}-{:08x}", all.size(), crc32c(as_bytes(all)));
}

}  // namespace tributary::link
