// Hosts the real PartitionUpload for a simulated replica, and carries out its tasks in two steps: first the
// work in the store, and then the report of it. Anything can happen between the two.
#pragma once
#include <functional>

#include "sim/archive/replica.h"
#include "tributary/archive/partition_upload.h"
#include "tributary/base/random.h"

namespace tributary::archive::test {

class SimulatedLeader final : private UploadHost {
 public:
  // A planted fault may change a task before it is carried out.
  using Tamper = std::function<Status(PartitionUpload::Task&)>;

  SimulatedLeader(const SimulatedReplica& replica, const UploadOptions& options, Random& random)
      : replica_(replica), random_(random), upload_(*this, options) {
    upload_.begin();
  }

  PartitionUpload& upload() { return upload_; }
  bool is_busy() const { return is_submitted_ || report_; }
  const std::vector<OffsetRange>& lost() const { return lost_; }

  void end_interval() {
    if (std::exchange(is_in_interval_, false)) upload_.on_interval();
  }

  struct Outcome {
    std::optional<LogEnd> taken_over_at;
    std::optional<SegmentObject> object;
  };
  Result<Outcome> step(ObjectStore& store, const PartitionAddress& address, const Tamper& tamper) {
    if (report_)
      std::exchange(report_, nullptr)();
    else if (is_submitted_)
      return carry_out(store, address, tamper);
    return Outcome{};
  }

 private:
  Result<Outcome> carry_out(ObjectStore& store, const PartitionAddress& address, const Tamper& tamper) {
    TRIBUTARY_ASSIGN(auto task, upload_.next_task());
    TRIBUTARY_TRY(tamper(task));
    if (const auto* first = std::get_if<TakeOverTask>(&task)) {
      TRIBUTARY_ASSIGN(auto stored, take_over(store, address, *first));
      const LogEnd end = end_of(stored, *first);
      report_ = [this, stored = std::move(stored)] { upload_.on_listed(stored); };
      return Outcome{end, {}};
    }
    is_submitted_ = false;
    auto* records_task = std::get_if<UploadTask>(&task);
    if (records_task == nullptr) return Outcome{};
    TRIBUTARY_ASSIGN(const auto records,
                     read_records(*records_task, [this](const auto& request) { return plan_more(request); }));
    TRIBUTARY_ASSIGN(const auto object,
                     archive::upload(store, address, *records_task, records, random_.next(), 0));
    report_ = [this, next = records.next, bytes = records.batches.size()] {
      upload_.on_uploaded(next, bytes);
    };
    return Outcome{{}, object};
  }

  // An object may end with any segment.
  std::optional<storage::ReadPlan> plan_more(const storage::ReadRequest& request) {
    if (random_.one_in(2)) return std::nullopt;
    return log().plan_read(request, high_watermark()).value();
  }

  const storage::Log& log() const override { return replica_.log(); }
  Offset high_watermark() const override { return log().end_offset(); }
  LeaderEpoch leader_epoch() const override { return log().latest_epoch(); }
  Moment now() const override { return {1, 1}; }
  void submit() override { is_submitted_ = true; }
  void start_interval() override { is_in_interval_ = true; }
  void on_archived() override {}
  void on_lost(const OffsetRange& offsets) override { lost_.push_back(offsets); }

  const SimulatedReplica& replica_;
  Random& random_;
  PartitionUpload upload_;
  std::function<void()> report_;
  std::vector<OffsetRange> lost_;
  bool is_submitted_ = false, is_in_interval_ = false;
};

}  // namespace tributary::archive::test
