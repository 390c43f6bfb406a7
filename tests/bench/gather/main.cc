// gather_cost: CPU seconds per GB of records that folding them into a partition here takes, from the answer
// of the source to the call that writes them; what the kernel does then is left out, as it varies by more
// than the rest. Batches of 64 KiB with JSON records of 380 bytes. The last row takes the same batches as
// they come, as a mirror does.
#include <fmt/format.h>

#include <ctime>

#include "tributary/base/assert.h"
#include "tributary/link/gather.h"

namespace tributary {
namespace {

constexpr TimestampMs kNow = 1'700'000'000'000;
constexpr size_t kRecord = 380;
constexpr int kRecordsInBatch = 170;
constexpr int kBatchesInAnswer = 16;
constexpr double kSeconds = 3;

double cpu_seconds() {
  timespec now{};
  clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now);
  return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_nsec) * 1e-9;
}

// A bid of an auction; one in ten wins.
std::string bid(Random& random) {
  std::string text = fmt::format(
      R"({{"id":"{:016x}{:016x}","event":"{}","ts":{},"price":{:.4f},"device":{{"os":"android","geo":{{"country":"{}",)"
      R"("lat":{:.4f},"lon":{:.4f}}}}},"page":"/a/{}","user":"{:016x}","latency_ms":{},"more":")",
      random.next(), random.next(), random.one_in(10) ? "win" : "bid", kNow,
      static_cast<double>(random.below(70'000)) / 1e4, random.one_in(3) ? "US" : "DE",
      static_cast<double>(random.below(900'000)) / 1e4, static_cast<double>(random.below(1'800'000)) / 1e4,
      random.below(100'000), random.next(), random.below(90));
  while (text.size() < kRecord - 2) text += fmt::format("{:x}", random.below(16));
  return text + "\"}";
}

// Takes what is written, and keeps none of it.
class Sink final : public storage::File {
 public:
  Result<size_t> read_at(uint64_t, MutableBytes, storage::ReadMode) const override { return size_t{0}; }
  Status write_at(uint64_t position, std::span<const ByteView> pieces) override {
    for (const ByteView piece : pieces) position += piece.size();
    size_ = std::max(size_, position);
    return {};
  }
  Status truncate(uint64_t size) override {
    size_ = size;
    return {};
  }
  Status sync() override { return {}; }
  void start_writeback(uint64_t, uint64_t) override {}
  Result<uint64_t> size() const override { return size_; }

 private:
  uint64_t size_ = 0;
};

class SinkFileSystem final : public storage::FileSystem {
 public:
  Result<std::unique_ptr<storage::File>> open(const std::string&, storage::OpenMode) override {
    return std::make_unique<Sink>();
  }
  bool exists(const std::string&) override { return false; }
  Result<TimestampMs> modified_ms(const std::string&) override { return kNow; }
  Result<uint64_t> file_id(const std::string&) override { return 0; }
  Result<uint64_t> size_of(const std::string&) override { return 0; }
  Status link(const std::string&, const std::string&) override { return {}; }
  Status create_directories(const std::string&) override { return {}; }
  Result<std::vector<storage::DirectoryEntry>> list(const std::string&) override {
    return std::vector<storage::DirectoryEntry>{};
  }
  Status rename(const std::string&, const std::string&) override { return {}; }
  Status remove(const std::string&) override { return {}; }
  Status remove_all(const std::string&) override { return {}; }
  Status sync_directory(const std::string&) override { return {}; }
  Status sync_file_system(const std::string&) override { return {}; }
  Result<storage::SpaceInfo> space(const std::string&) override { return storage::SpaceInfo{}; }
  Result<std::unique_ptr<storage::FileLock>> lock(const std::string&) override {
    return std::make_unique<storage::FileLock>();
  }
};

class Shard final : public replica::ReplicaEnvironment {
 public:
  NodeId self() const override { return NodeId{1}; }
  int64_t now_ms() const override { return 0; }
  int64_t max_lag_ms() const override { return 30'000; }
  std::optional<int64_t> active_epoch(NodeId) const override { return 1; }
  void propose_isr(replica::Partition&, const replica::IsrProposal&) override {}
};

class Bench {
 public:
  explicit Bench(wire::Codec codec) {
    storage::LogOptions options;
    options.fs = &fs_;
    options.directory = "/gather-cost-0";
    options.name = {"gather-cost", 0};
    options.now = kNow;
    options.config.retention_bytes = 1 << 30;
    auto log = storage::Log::open(std::move(options));
    TRIBUTARY_ASSERT(log, "{}", log ? "" : log.error().message);
    partition_ = std::make_unique<replica::Partition>(Uuid{}, std::move(*log), 0, shard_);
    TRIBUTARY_ASSERT(partition_->lead({{NodeId{1}}, {NodeId{1}}, LeaderEpoch{0}, 0}));
    Random random(1);
    for (int i = 0; i < kBatchesInAnswer; ++i) {
      wire::BatchBuilder builder({.codec = codec});
      for (int k = 0; k < kRecordsInBatch; ++k) builder.append(kNow, as_bytes("key"), as_bytes(bid(random)));
      const auto batch = builder.build();
      answer_.insert(answer_.end(), batch.begin(), batch.end());
    }
  }

  void gather(std::string_view name, const std::string& filter) {
    link::FlowDefinition definition;
    definition.filter = filter;
    auto flow = std::make_shared<const link::GatherFlow>(*link::GatherFlow::make(definition));
    link::GatherPartition gather(*partition_, "here", tools_, [] {});
    while (gather.next_read()) TRIBUTARY_ASSERT(gather.on_read({}));  // nothing is kept
    link::GatherSource& source = **gather.add({"there", std::string(name), {}, 0}, flow, counters_);
    (void)source.on_source_offsets(0, 0, -1);
    measure(name, [&] {
      wire::FetchResponse::PartitionData answer;
      answer.records = ByteView(numbered());
      TRIBUTARY_ASSERT(source.on_answer(answer).kind == replica::FetchAction::Kind::kFetch);
      TRIBUTARY_ASSERT(gather.flush(kNow));
    });
  }
  void mirror() {
    next_ = partition_->log().end_offset();
    measure("as they came", [&] { TRIBUTARY_ASSERT(partition_->append_copies(numbered())); });
  }

 private:
  // The same answer, further on in the source.
  std::vector<uint8_t>& numbered() {
    for (MutableBytes rest = answer_; !rest.empty();) {
      wire::stamp_base_offset(rest, next_);
      next_ += kRecordsInBatch;
      rest = rest.subspan(wire::BatchView::parse(rest)->size());
    }
    return answer_;
  }
  template <typename Work>
  void measure(std::string_view name, const Work& work) {
    const double begin = cpu_seconds();
    double bytes = 0;
    while (cpu_seconds() - begin < kSeconds) {
      work();
      bytes += double{kRecord} * kRecordsInBatch * kBatchesInAnswer;
      auto removal = partition_->log().apply_retention(kNow, partition_->high_watermark());
      if (removal) removal->run();
    }
    fmt::print("  {:<44}{:6.2f}\n", name, (cpu_seconds() - begin) / bytes * 1e9);
  }

  Shard shard_;
  SinkFileSystem fs_;
  std::unique_ptr<replica::Partition> partition_;
  std::vector<uint8_t> answer_;
  Offset next_ = 0;
  link::GatherTools tools_;
  link::GatherCounters counters_;
};

}  // namespace
}  // namespace tributary

int main() {
  using tributary::wire::Codec;
  for (const auto& [name, codec] : {std::pair{"uncompressed", Codec::kNone}, std::pair{"lz4", Codec::kLz4}}) {
    fmt::print("{}\n", name);
    tributary::Bench bench(codec);
    bench.gather("all of them", "");
    bench.gather("all of them, by a filter", R"(json("/price") >= 0)");
    bench.gather("one in ten", R"(json("/event") == "win")");
    bench.gather(
        "a third, by three fields",
        R"((json("/event") == "win" and json("/device/geo/country") == "US") or json("/price") > 4.9)");
    bench.mirror();
  }
}
