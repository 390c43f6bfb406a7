#include "sorted_runs.h"

#include <fmt/format.h>

#include "tributary/base/crc32c.h"
#include "tributary/formats/avro_encoding.h"

namespace tributary::table {

// Of equal keys, the newest comes first.
bool Changes::is_later(const std::unique_ptr<Cursor>& one, const std::unique_ptr<Cursor>& other) {
  return std::tie(one->key, one->age) > std::tie(other->key, other->age);
}

Status Changes::load(Cursor& cursor) const {
  const RunBlock block = cursor.blocks.front();
  cursor.blocks = cursor.blocks.subspan(1);
  TRIBUTARY_ASSIGN(const auto stored, store_->get(std::string(cursor.object), block.position, block.size));
  if (crc32c(stored) != block.checksum)
    return fail(Errc::kCorruption, fmt::format("{} is corrupt", cursor.object));
  TRIBUTARY_TRY(wire::decompress(wire::Codec::kLz4, stored, cursor.bytes, INT32_MAX));
  cursor.loaded.clear();
  for (formats::AvroInput in(cursor.bytes); cursor.loaded.size() < block.rows;)
    cursor.loaded.push_back(in.take_bytes());
  cursor.rows = cursor.loaded;
  return {};
}

// Drops a cursor that is at its end.
Status Changes::push(std::unique_ptr<Cursor> cursor) {
  if (cursor->rows.empty() && !cursor->blocks.empty()) TRIBUTARY_TRY(load(*cursor));
  if (cursor->rows.empty()) return {};
  cursor->key = RowHead::of(cursor->rows.front()).key;
  heap_.push_back(std::move(cursor));
  std::ranges::push_heap(heap_, is_later);
  return {};
}

Status Changes::pop() {
  for (passed_ = key(); !is_empty() && key() == passed_;) {
    std::ranges::pop_heap(heap_, is_later);
    std::unique_ptr<Cursor> cursor = std::move(heap_.back());
    heap_.pop_back();
    cursor->rows = cursor->rows.subspan(1);
    TRIBUTARY_TRY(push(std::move(cursor)));
  }
  return {};
}

Status SortedRuns::add(const SortedRows& rows) {
  Run run{table_.key_of(fmt::format("runs/{:012}-{:016x}", table_.version() + 1, random_.next()))};
  std::vector<uint8_t> content, block;
  for (const auto& [partition, sorted] : rows) {
    uint64_t count = 0;
    for (const ByteView& row : sorted) {
      formats::put_bytes(block, row);
      ++count;
      if (block.size() < block_bytes_ && &row != &sorted.back()) continue;
      const size_t position = content.size();
      TRIBUTARY_TRY(wire::compress(wire::Codec::kLz4, block, content));
      const ByteView stored = ByteView(content).subspan(position);
      run.blocks[partition].push_back({position, stored.size(), std::exchange(count, 0), crc32c(stored)});
      block.clear();
    }
  }
  TRIBUTARY_TRY(table_.place().store.put(run.key, content));
  runs_.push_back(std::move(run));
  return {};
}

std::set<int32_t> SortedRuns::partitions() const {
  std::set<int32_t> all;
  for (const Run& run : runs_)
    for (const auto& [partition, blocks] : run.blocks) all.insert(partition);
  return all;
}

Result<Changes> SortedRuns::merge(int32_t partition, std::span<const ByteView> newest) const {
  using Cursor = Changes::Cursor;
  Changes changes(table_.place().store);
  TRIBUTARY_TRY(changes.push(std::make_unique<Cursor>(Cursor{.rows = newest})));
  for (size_t age = runs_.size(); const Run& run : runs_) {
    if (const auto own = run.blocks.find(partition); own != run.blocks.end())
      TRIBUTARY_TRY(changes.push(
          std::make_unique<Cursor>(Cursor{.age = age, .object = run.key, .blocks = own->second})));
    --age;
  }
  return changes;
}

void SortedRuns::clear() {
  for (const Run& run : std::exchange(runs_, {}))
    if (!table_.place().store.remove(run.key)) return;
}

}  // namespace tributary::table
