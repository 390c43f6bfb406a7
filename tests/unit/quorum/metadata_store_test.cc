#include "core/quorum/metadata_store.h"

#include "core/quorum/snapshot_writer.h"
#include "tributary/storage/memory_file_system.h"

namespace tributary::quorum {
namespace {

class DeliveredSnapshots final : public Listener {
 public:
  Status on_snapshot(const SnapshotContent& snapshot) override {
    ends.push_back(snapshot.end);
    return {};
  }
  Status on_commit(const CommittedBatch&) override { return {}; }
  Status on_leader(LeaderAndEpoch) override { return {}; }
  std::vector<OffsetAndEpoch> ends;
};

// Each call in turn finds the disk full. Either the log takes nothing until the next start, or the snapshot
// can be adopted again, and no offset is missing between what was delivered and the log.
TEST(MetadataStore, SnapshotAdoptedOnAFullDisk_LeavesNoGap) {
  const OffsetAndEpoch end{50, LeaderEpoch{2}};
  bool failed = true;
  for (uint64_t call = 0; failed; ++call) {
    SCOPED_TRACE(call);
    storage::MemoryFileSystem fs;
    ASSERT_TRUE(fs.create_directories("/d"));
    DeliveredSnapshots delivered;
    MetadataStore store({.fs = &fs, .log_dir = "/d", .now = 1000}, delivered);
    ASSERT_TRUE(store.open());
    ASSERT_TRUE(write_snapshot_file(fs, store.directory(), {end, 900, 950, {}},
                                    [](const auto& take) { return take(as_bytes("state")); }));
    const uint64_t failing = fs.operations() + call;
    fs.fail_operations(failing, 1, Errc::kNoSpace);
    const auto adopted = store.adopt_snapshot(end);
    failed = fs.operations() > failing;
    if (!adopted && adopted.error().code != Errc::kNoSpace) continue;
    EXPECT_LE(store.log().start_offset(), store.delivered());
    if (!adopted) EXPECT_TRUE(store.adopt_snapshot(end));
    EXPECT_EQ(store.delivered(), end.offset);
    EXPECT_EQ(delivered.ends, std::vector{end});
  }
}

}  // namespace
}  // namespace tributary::quorum
