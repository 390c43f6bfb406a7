#include "links/translate_offsets.h"

#include "links/shard_links.h"
#include "shard/shard.h"

namespace tributary::broker {

using Offsets = std::vector<link::GroupOffset>;

void translate_offsets(LinkService& service, const std::string& link, Offsets offsets,
                       std::function<void(Offsets)> done) {
  // When the last reference is released, the deleter passes the offsets to `done`.
  const std::shared_ptr<Offsets> all(
      new Offsets(std::move(offsets)), [&service, done = std::move(done)](Offsets* translated) {
        net::post(service.node.control, [done, translated = std::unique_ptr<Offsets>(translated)] {
          done(std::move(*translated));
        });
      });
  std::vector<std::shared_ptr<OffsetsToTranslate>> parts(service.node.shards.size());
  for (link::GroupOffset& offset : *all) {
    auto& part = parts[service.node.shard_of(offset.feed().into, offset.feed().into_partition)];
    if (!part) part = std::make_shared<OffsetsToTranslate>(OffsetsToTranslate{all, {}});
    for (link::SourceOffset& source : offset.sources) part->mine.push_back(&source);
    if (!offset.feed().gathers) continue;
    offset.unread = -1;
    part->gathered.push_back(&offset);
  }
  for (size_t i = 0; i < parts.size(); ++i) {
    if (!parts[i]) continue;
    Shard& shard = *service.node.shards[i];
    shard.post([&shard, link, part = std::move(parts[i])] { shard.links().translate(link, part); });
  }
}

// Translates one offset at a time, because a search in the log takes memory.
void ShardLinks::translate(const std::string& name, const std::shared_ptr<OffsetsToTranslate>& left) {
  const auto link = links_.find(name);
  while (link != links_.end() && !left->mine.empty()) {
    link::SourceOffset& next = *left->mine.back();
    left->mine.pop_back();
    if (!link->second.translate(next, [this, name, left] { translate(name, left); })) return;
  }
  if (link == links_.end()) return;
  for (link::GroupOffset* offset : left->gathered) link->second.find_unread(*offset);
}

void ShardLink::find_unread(link::GroupOffset& offset) {
  const auto at = copies_.find(key_of(offset.feed()));
  if (at == copies_.end() || at->second->lane == nullptr) return;
  offset.unread = gatherings_.of(*at->second->partition).first_record_of_others(offset.read);
}

bool ShardLink::translate(link::SourceOffset& offset, std::function<void()> searched) {
  const auto at = copies_.find(key_of(offset.feed));
  if (at == copies_.end() || at->second->lane == nullptr) return true;
  const Copy& copy = *at->second;
  const auto take = [&offset, &partition = *copy.partition](Offset here) {
    const Offset end = partition.high_watermark();
    offset.here = std::clamp(here, std::min(partition.log().start_offset(), end), end);
    offset.settled = here < end;
  };
  if (copy.mirror) {
    if (copy.mirror->state() == link::MirrorState::kMirroring)
      take(copy.mirror->shifts().behind(offset.there));
    if (copy.mirror->has_come_to_the_end()) offset.is_early = false;
    return true;
  }
  Gathering& gathering = gatherings_.of(*copy.partition);
  if (const auto here = gathering.translate(copy.source_key, offset.there)) {
    take(*here);
    return true;
  }
  gathering.search(copy.source_key, offset.there,
                   [take, searched = std::move(searched)](std::optional<Offset> here) {
                     if (here) take(*here);
                     searched();
                   });
  return false;
}

}  // namespace tributary::broker
