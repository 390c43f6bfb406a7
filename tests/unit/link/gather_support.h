// A gathered partition, its sources, and what a shard does for them.
#pragma once
#include <gmock/gmock.h>

#include "source_support.h"
#include "tributary/link/gather.h"
#include "unit/replica/partition_support.h"

namespace tributary::link::test {

using replica::FetchAction;
using storage::test::kNow;
using Kind = FetchAction::Kind;
using Texts = std::vector<std::string>;

// Records by their keys, one to a word; the value of one in capitals says so, and "?..." is no JSON.
inline std::vector<uint8_t> batch_of(std::string_view words, wire::BatchOptions options = {},
                                     size_t padding = 0) {
  wire::BatchBuilder builder(options);
  for (size_t at = 0; at < words.size();) {
    const size_t end = std::min(words.find(' ', at), words.size());
    const std::string_view word = words.substr(at, end - at);
    const bool capital = word[0] >= 'A' && word[0] <= 'Z';
    const std::string value = word[0] == '?' ? "none"
                                             : "{\"capital\":" + std::string(capital ? "true" : "false") +
                                                   ",\"padding\":\"" + std::string(padding, 'p') + "\"}";
    builder.append(kNow, as_bytes(word), as_bytes(value));
    at = end + 1;
  }
  return builder.build();
}

inline FlowDefinition capitals() {
  FlowDefinition flow;
  flow.filter = R"(json("/capital"))";
  return flow;
}
inline FlowDefinition from(const StartAt& start) {
  FlowDefinition flow;
  flow.start = start;
  return flow;
}

class GatherFixture : public replica::test::PartitionFixture {
 protected:
  void SetUp() override { start({}); }
  // Anew, with an empty log.
  void start(const storage::LogConfig& config) {
    gather_.reset();
    partition_.reset();
    fs_ = storage::MemoryFileSystem();
    open(config, LeaderEpoch{9});
    lead();
  }
  // Another broker leads, and its log ends there.
  void truncate_as_follower(LeaderEpoch epoch, Offset end) {
    using replica::test::kSecond, replica::test::kSelf;
    ASSERT_TRUE(partition_->follow(kSecond, {{kSelf, kSecond}, {kSecond}, epoch, 0}));
    ASSERT_TRUE(partition_->truncate({replica::FetchAction::Kind::kTruncate, end, {}}));
  }
  // It comes to be led here.
  void lead() {
    gather_ = std::make_unique<GatherPartition>(*partition_, "here", tools_, [this] { flush_asked_ = true; });
    reads_ = read_all(*gather_);
  }
  void lead_again(LeaderEpoch epoch) {
    ASSERT_TRUE(partition_->follow(kNoNode, {{replica::test::kSelf}, {replica::test::kSelf}, epoch, 0}));
    ASSERT_TRUE(
        partition_->lead({{replica::test::kSelf}, {replica::test::kSelf}, LeaderEpoch{raw(epoch) + 1}, 0}));
    lead();
  }
  template <typename Reader>
  int read_all(Reader& reader) {
    int reads = 0;
    for (; const auto at = reader.next_read(); ++reads) {
      const auto back = storage::test::read_from(log(), *at, read_size_);
      EXPECT_TRUE(back && reader.on_read(back->bytes));
      if (!back || reads > 10'000) break;
    }
    return reads;
  }

  GatherSource& add(const std::string& topic = "bids", const FlowDefinition& flow = {}) {
    return add(SourceKey{"there", topic, {}, 0}, flow);
  }
  GatherSource& add(const SourceKey& key, const FlowDefinition& flow = {}) {
    auto compiled = GatherFlow::make(flow);
    EXPECT_TRUE(compiled);
    const auto added = gather_->add(key, std::make_shared<const GatherFlow>(std::move(*compiled)), counters_);
    EXPECT_TRUE(added);
    return **added;
  }

  // Carries out what it asks for until it fetches or stops.
  FetchAction settle(Source& source, GatherSource& target, FetchAction action, Offset at_time = -1) {
    while (action.kind == Kind::kAskOffsets || action.kind == Kind::kDeadLetter) {
      if (action.kind == Kind::kAskOffsets) {
        action = target.on_source_offsets(source.log().start_offset(), source.log().end_offset(), at_time);
      } else {
        for (const auto& batch : target.dead_letters()) letters_.push_back(batch);
        action = target.on_dead_letters_written();
      }
    }
    return action;
  }
  FetchAction fetch(Source& source, GatherSource& target, size_t max_bytes = 1 << 20) {
    return settle(source, target, target.on_answer(source.fetch(target.position(), max_bytes, true)));
  }
  // To the source's end, or to where it stops; written at the end of each turn.
  FetchAction catch_up(Source& source, GatherSource& target, size_t max_bytes = 1 << 20) {
    FetchAction action = settle(source, target, target.begin());
    for (int i = 0; i < 1000 && action.kind == Kind::kFetch; ++i) {
      const Offset end = source.log().last_stable_offset(source.log().end_offset());
      if (target.next() >= end) break;
      action = fetch(source, target, max_bytes);
      flush();
    }
    flush();
    return action;
  }
  void flush() {
    flush_asked_ = false;
    const Status written = gather_->flush(now_);
    ASSERT_TRUE(written) << written.error().message;
  }

  storage::Log& log() { return partition_->log(); }
  template <typename Visit>
  void for_each_batch(Visit visit) {
    for (Offset at = log().start_offset(); at < log().end_offset();) {
      const auto back = storage::test::read_from(log(), at);
      ASSERT_TRUE(back && !back->bytes.empty());
      for (ByteView rest = back->bytes; !rest.empty();) {
        const auto batch = wire::BatchView::parse(rest);
        ASSERT_TRUE(batch && batch->crc_matches());
        visit(*batch);
        at = batch->next_offset();
        rest = rest.subspan(batch->size());
      }
    }
  }
  static Texts keys_of(const wire::BatchView& batch) {
    Texts keys;
    std::vector<uint8_t> scratch;
    wire::RecordIterator records(*wire::plain_records(batch, scratch, 64 << 20), batch.record_count());
    while (const auto record = records.next()) keys.emplace_back(as_text(record->key.value_or(ByteView{})));
    EXPECT_TRUE(records.at_end());
    return keys;
  }
  Texts keys() {
    Texts all;
    for_each_batch([&](const wire::BatchView& batch) {
      if (batch.is_control()) return;
      for (std::string& key : keys_of(batch)) all.push_back(std::move(key));
    });
    return all;
  }
  // Data batches by their keys, positions as "topic:next"; of those that name all in brackets.
  Texts shown() {
    Texts all;
    for_each_batch([&](const wire::BatchView& batch) {
      std::string text;
      if (const auto position = *decode_position(batch)) {
        for (const SourcePosition& source : position->sources)
          text += (text.empty() ? "" : " ") + source.source.topic + ":" + std::to_string(source.next);
        if (position->is_complete()) text = "[" + text + "]";
      } else {
        for (const std::string& key : keys_of(batch)) text += (text.empty() ? "" : " ") + key;
      }
      all.push_back(text);
    });
    return all;
  }

  TimestampMs now_ = kNow;
  size_t read_size_ = 1 << 20;
  GatherTools tools_;
  GatherCounters counters_;
  std::unique_ptr<GatherPartition> gather_;
  std::vector<std::vector<uint8_t>> letters_;
  int reads_ = 0;
  bool flush_asked_ = false;
};

}  // namespace tributary::link::test
