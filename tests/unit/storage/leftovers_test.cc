#include "core/storage/log/leftovers.h"

#include <gmock/gmock.h>

#include "tributary/storage/memory_file_system.h"

namespace tributary::storage {
namespace {

// The cleaner had made two segments of one, and had renamed only the second. With the first, that one would
// have the same offsets twice.
TEST(Leftovers, CrashDuringTheRecovery_StillDropsAnUnfinishedSwap) {
  const std::string kept = "00000000000000000000.log";
  for (uint64_t crash = 1; crash < 5; ++crash) {
    MemoryFileSystem fs;
    ASSERT_TRUE(fs.create_directories("/t-0"));
    for (const std::string& name : {kept, kept + ".cleaned", std::string("00000000000000000030.log.swap")})
      ASSERT_TRUE(fs.open("/t-0/" + name, OpenMode::kCreate));
    fs.crash_at(fs.operations() + crash);
    (void)clear_leftovers(fs, "/t-0");
    fs.kill();
    EXPECT_THAT(clear_leftovers(fs, "/t-0").value().remaining, testing::ElementsAre(kept)) << crash;
  }
}

}  // namespace
}  // namespace tributary::storage
