#include "scenarios/promise.h"

namespace tributary::sim::daemon::promise {

// As the manual says, the first flow that selects a topic reads it.
const Flow* Model::reader_of(const std::string& topic, bool mirrors) const {
  const auto first = std::ranges::find_if(
      flows, [&](const Flow& one) { return one.mirrors == mirrors && one.selects(topic); });
  return first == flows.end() ? nullptr : &*first;
}

bool Model::is_selected(const std::string& topic, bool mirrors) const {
  return reader_of(topic, mirrors) != nullptr;
}

bool Model::is_displaced(const std::string& topic, const std::string& kind) const {
  const auto wants = [&](const Flow& one) { return !one.mirrors && one.selects(topic) && one.keeps(kind); };
  return std::ranges::any_of(flows, wants) && !reader_of(topic, false)->keeps(kind);
}

std::optional<size_t> Model::find(const std::string& region, const std::string& name) const {
  for (size_t i = 0; i < sources.size(); ++i) {
    if (sources[i].exists && sources[i].region == region && sources[i].name == name) return i;
  }
  return std::nullopt;
}

void Model::judge_by_flows(Record& record) const {
  for (const bool mirrors : {false, true}) {
    const Flow* reader = reader_of(sources[record.source].name, mirrors);
    Record::Copy& copy = record.copies[mirrors];
    copy.is_promised &= reader != nullptr;
    if (reader != nullptr) (reader->keeps(record.kind) ? copy.may_be_kept : copy.may_be_dropped) = true;
  }
}

void Model::release(size_t source, bool mirrors) {
  sources[source].is_announced[mirrors] = false;
  for (Record& record : records) record.copies[mirrors].is_promised &= record.source != source;
}

// A changed flow begins anew with the topics that its link has not seen yet.
void Model::define(std::vector<Flow> new_flows) {
  flows = std::move(new_flows);
  settled_.clear();
  for (size_t i = 0; i < sources.size(); ++i) {
    for (const bool mirrors : {false, true}) {
      sources[i].is_known[mirrors] &= is_selected(sources[i].name, mirrors);
      if (!sources[i].is_known[mirrors]) release(i, mirrors);
    }
  }
  for (Record& record : records) judge_by_flows(record);
}

void Model::create(const std::string& region, const std::string& name, const std::string& id) {
  Source& source = sources.emplace_back(Source{region, name, id});
  for (const bool mirrors : {false, true})
    source.is_announced[mirrors] = settled_.contains(region) && is_selected(name, mirrors);
}

int Model::acknowledge(size_t source, int partition, Offset offset, std::string kind, int hour) {
  Record& record = records.emplace_back(Record{source, partition, offset, std::move(kind), hour});
  const Source& from = sources[source];
  for (const bool mirrors : {false, true})
    record.copies[mirrors].is_promised = from.is_known[mirrors] || from.is_announced[mirrors];
  judge_by_flows(record);
  return static_cast<int>(records.size()) - 1;
}

void Model::settle(const std::string& region) {
  settled_.insert(region);
  for (Source& source : sources) {
    if (source.region != region || !source.exists || source.is_hidden) continue;
    for (const bool mirrors : {false, true}) source.is_known[mirrors] = is_selected(source.name, mirrors);
  }
}

void Model::trim(size_t source, int partition, Offset until) {
  sources[source].has_lost_records = true;
  for (Record& record : records) {
    if (record.source != source || record.partition != partition || record.offset >= until) continue;
    record.is_at_source = record.copies[true].is_promised = false;
    record.is_trimmed = true;
  }
}

void Model::expire(size_t source) {
  sources[source].has_lost_records = true;
  for (Record& record : records) record.is_at_source &= record.source != source;
  if (mirrors_keep_more && sources[source].is_known[true]) return;
  for (Record& record : records) record.copies[true].is_promised &= record.source != source;
}

// Nothing but an archive remembers a topic that comes and goes while its link is away.
void Model::delete_source(size_t source) {
  sources[source].exists = false;
  sources[source].has_lost_records = true;
  for (Record& record : records) record.is_at_source &= record.source != source;
  for (const bool mirrors : {false, true}) {
    if (!sources[source].is_known[mirrors] && !has_archive) release(source, mirrors);
  }
}

void Model::delete_mirror(const std::string& region, const std::string& name) {
  for (size_t i = 0; i < sources.size(); ++i) {
    if (sources[i].region != region || sources[i].name != name) continue;
    sources[i].is_known[true] = false;
    release(i, true);
  }
}

void Model::waive(const std::string& region) {
  waived.insert(region);
  for (size_t i = 0; i < sources.size(); ++i) {
    if (sources[i].region != region) continue;
    for (const bool mirrors : {false, true}) release(i, mirrors);
  }
}

Due Model::due(const Record& record, bool mirrors) const {
  const Record::Copy& copy = record.copies[mirrors];
  const std::string& topic = sources[record.source].name;
  if (!mirrors && record.is_at_source && is_displaced(topic, record.kind) && !copy.may_be_kept)
    return Due::kOwed;
  if (!copy.may_be_kept) return Due::kForbidden;
  if (copy.may_be_dropped || !is_selected(topic, mirrors)) return Due::kOptional;
  return copy.is_promised || record.is_at_source ? Due::kOwed : Due::kOptional;
}

}  // namespace tributary::sim::daemon::promise
