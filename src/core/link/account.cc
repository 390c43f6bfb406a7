#include "tributary/link/account.h"

#include "json_fields.h"
#include "tributary/base/parse_number.h"
#include "tributary/link/definition.h"

namespace tributary::link {
namespace {

using nlohmann::json;

constexpr int32_t kMostAccountedPartitions = 1'000'000;
constexpr size_t kMostGapSpans = 500;  // so many fit into a setting

Result<Generation> read_generation(const json& object) {
  if (!object.is_object()) return wrong("generations", "expected a list of objects");
  Fields fields(object, "generations");
  Generation one;
  TRIBUTARY_TRY(fields.read("cluster_id", one.cluster_id));
  TRIBUTARY_TRY(fields.read("topic_id", one.topic_id));
  TRIBUTARY_TRY(fields.read("partitions", one.partitions));
  TRIBUTARY_TRY(fields.read("late_ms", one.late_ms));
  TRIBUTARY_TRY(fields.read("gone_ms", one.gone_ms));
  TRIBUTARY_TRY(fields.read("hidden", one.is_hidden));
  if (one.partitions > kMostAccountedPartitions) return wrong(fields.path("partitions"), "too many");
  if (fields.find("starts") == nullptr) return one;
  TRIBUTARY_TRY(fields.read("starts", one.starts.emplace()));
  one.starts->resize(static_cast<size_t>(one.partitions), -1);
  return one;
}

json generation_json(const Generation& one) {
  json object{
      {"cluster_id", one.cluster_id}, {"topic_id", one.topic_id.to_string()}, {"partitions", one.partitions}};
  if (one.starts) object["starts"] = *one.starts;
  if (one.late_ms > 0) object["late_ms"] = one.late_ms;
  if (one.gone_ms > 0) object["gone_ms"] = one.gone_ms;
  if (one.is_hidden) object["hidden"] = true;
  return object;
}

// Takes the part of a key behind the link's name and the slash.
Status read_topic_entry(std::string_view link, std::string_view path, std::string_view text,
                        LinkAccounts& all) {
  const size_t first = path.find('/');
  if (first == std::string_view::npos) return fail(Errc::kInvalidArgument, "the key names no source");
  const size_t second = path.find('/', first + 1);
  const AccountName name{std::string(link), std::string(path.substr(0, first)),
                         std::string(path.substr(first + 1, second - first - 1))};
  if (second == std::string_view::npos)
    return parse_account(text).map([&](Account account) { all.topics[name] = std::move(account); });
  const auto partition = parse_number<int32_t>(path.substr(second + 1));
  if (!partition) return fail(Errc::kInvalidArgument, "the key names no partition");
  return parse_mirror_gaps(text).map([&](MirrorGaps gaps) { all.gaps[name][*partition] = std::move(gaps); });
}

}  // namespace

bool MirrorGaps::contains(const OffsetSpan& gap) const {
  return std::ranges::any_of(
      spans, [&](const OffsetSpan& span) { return span.from <= gap.from && gap.until <= span.until; });
}

void MirrorGaps::add(const OffsetSpan& gap) {
  OffsetSpan joined = gap;
  std::erase_if(spans, [&](const OffsetSpan& span) {
    if (span.until < gap.from || span.from > gap.until) return false;
    joined = {std::min(joined.from, span.from), std::max(joined.until, span.until)};
    return true;
  });
  spans.insert(std::ranges::lower_bound(spans, joined.from, {}, &OffsetSpan::from), joined);
  if (spans.size() <= kMostGapSpans) return;
  spans[1].from = spans[0].from;
  spans.erase(spans.begin());
  merged_until = std::max(merged_until, spans[0].until);
}

std::string flow_account_key(std::string_view link, std::string_view flow) {
  return fmt::format("{}{}.{}", kAccountConfigPrefix, link, flow);
}

std::string account_key(const AccountName& name) {
  return fmt::format("{}{}/{}/{}", kAccountConfigPrefix, name.link, name.into, name.topic);
}

std::string gaps_key(const AccountName& name, int32_t partition) {
  return fmt::format("{}/{}", account_key(name), partition);
}

std::string waiver_key(std::string_view link) { return fmt::format("{}{}", kWaiverConfigPrefix, link); }

bool is_account_key(std::string_view key, std::string_view link) {
  const std::string prefix = fmt::format("{}{}", kAccountConfigPrefix, link);
  return key == waiver_key(link) || key.starts_with(prefix + '.') || key.starts_with(prefix + '/');
}

Result<FlowAccount> parse_flow_account(std::string_view text) {
  TRIBUTARY_ASSIGN(const json object, object_in(text));
  Fields fields(object, "");
  FlowAccount account;
  TRIBUTARY_TRY(fields.read("choice", account.choice));
  TRIBUTARY_TRY(fields.read("since_ms", account.since_ms));
  return account;
}

Result<Account> parse_account(std::string_view text) {
  TRIBUTARY_ASSIGN(const json object, object_in(text));
  Fields fields(object, "");
  Account account;
  TRIBUTARY_TRY(fields.read("into_id", account.into_id));
  TRIBUTARY_TRY(fields.read("retention", account.retention));
  TRIBUTARY_TRY(fields.read("reset_ms", account.reset_ms));
  TRIBUTARY_TRY(fields.read("table", account.is_table));
  TRIBUTARY_TRY(fields.read("delete_retention_ms", account.delete_retention_ms));
  const json* generations = fields.find("generations");
  if (generations == nullptr || !generations->is_array() || generations->empty() ||
      generations->size() > kMostGenerations)
    return wrong("generations", fmt::format("expected a list of 1 to {} objects", kMostGenerations));
  for (const json& item : *generations) {
    TRIBUTARY_ASSIGN(Generation one, read_generation(item));
    account.generations.push_back(std::move(one));
  }
  return account;
}

Result<MirrorGaps> parse_mirror_gaps(std::string_view text) {
  TRIBUTARY_ASSIGN(const json object, object_in(text));
  Fields fields(object, "");
  MirrorGaps gaps;
  std::vector<Offset> bounds;
  TRIBUTARY_TRY(fields.read("spans", bounds));
  TRIBUTARY_TRY(fields.read("merged_until", gaps.merged_until));
  TRIBUTARY_TRY(fields.read("unchecked_at", gaps.unchecked.offset));
  TRIBUTARY_TRY(fields.read("unchecked_ms", gaps.unchecked.time_ms));
  if (bounds.size() % 2 != 0 || (!bounds.empty() && bounds.front() < 0) ||
      std::ranges::adjacent_find(bounds, std::greater_equal<>()) != bounds.end())
    return wrong("spans", "expected pairs of offsets in ascending order");
  for (size_t i = 0; i < bounds.size(); i += 2) gaps.spans.push_back({bounds[i], bounds[i + 1]});
  return gaps;
}

Result<Waiver> parse_waiver(std::string_view text) {
  TRIBUTARY_ASSIGN(const json object, object_in(text));
  Fields fields(object, "");
  Waiver waiver;
  TRIBUTARY_TRY(fields.read("time_ms", waiver.time_ms));
  TRIBUTARY_TRY(fields.read("source", waiver.covers_source));
  return waiver;
}

std::string to_json(const FlowAccount& account) {
  return json_text(json{{"choice", account.choice}, {"since_ms", account.since_ms}});
}

std::string to_json(const Account& account) {
  json object{{"into_id", account.into_id.to_string()}, {"generations", json::array()}};
  if (!account.retention.empty()) object["retention"] = account.retention;
  if (account.reset_ms > 0) object["reset_ms"] = account.reset_ms;
  if (account.is_table) object["table"] = true;
  if (account.delete_retention_ms >= 0) object["delete_retention_ms"] = account.delete_retention_ms;
  for (const Generation& one : account.generations) object["generations"].push_back(generation_json(one));
  std::string text = json_text(object);
  for (json& one : object["generations"]) {
    if (text.size() <= kLongestConfigValue) break;
    if (one.contains("starts")) one["starts"] = json::array();
    text = json_text(object);
  }
  return text;
}

std::string to_json(const MirrorGaps& gaps) {
  std::vector<Offset> bounds;
  for (const OffsetSpan& span : gaps.spans) bounds.insert(bounds.end(), {span.from, span.until});
  json object{{"spans", bounds}, {"merged_until", gaps.merged_until}};
  if (gaps.unchecked.time_ms > 0)
    object.update({{"unchecked_at", gaps.unchecked.offset}, {"unchecked_ms", gaps.unchecked.time_ms}});
  return json_text(object);
}

std::string to_json(const Waiver& waiver) {
  return json_text(json{{"time_ms", waiver.time_ms}, {"source", waiver.covers_source}});
}

LinkAccounts LinkAccounts::read(std::string_view link, const control::ConfigMap* defaults) {
  LinkAccounts all;
  if (defaults == nullptr) return all;
  all.waiver = read_waiver(link, defaults);
  const std::string prefix = fmt::format("{}{}", kAccountConfigPrefix, link);
  // A slash follows a dot in ASCII, so no other link's keys are in between.
  const auto end = defaults->lower_bound(prefix + '0');
  for (auto at = defaults->lower_bound(prefix + '.'); at != end; ++at) {
    const std::string rest = at->first.substr(prefix.size() + 1);
    const Status read = at->first[prefix.size()] == '/'
                            ? read_topic_entry(link, rest, at->second, all)
                            : parse_flow_account(at->second).map([&](FlowAccount flow) {
                                all.flows[rest] = std::move(flow);
                              });
    if (!read) all.unreadable.emplace(at->first, read.error().message);
  }
  return all;
}

MirrorGaps LinkAccounts::gaps_of(const AccountName& name, int32_t partition) const {
  const auto topic = gaps.find(name);
  if (topic == gaps.end() || !topic->second.contains(partition)) return {};
  return {topic->second.at(partition).spans, topic->second.at(partition).merged_until};
}

Waiver read_waiver(std::string_view link, const control::ConfigMap* defaults) {
  if (defaults == nullptr) return {};
  const auto found = defaults->find(waiver_key(link));
  return found == defaults->end() ? Waiver{} : parse_waiver(found->second).value_or(Waiver{});
}

}  // namespace tributary::link
