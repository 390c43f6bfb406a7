#include "operator/cli/common/new_file.h"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>

#include "tributary/ops/text_file.h"

namespace tributary::cli {
namespace {

TEST(NewFile, FileWithAnotherText_Stays) {
  const std::string path = fmt::format("{}/new-file-{}", testing::TempDir(), ::getpid());
  EXPECT_TRUE(write_new_file(path, "first"));
  EXPECT_TRUE(write_new_file(path, "first"));
  EXPECT_EQ(write_new_file(path, "second").error().message, "File exists");
  EXPECT_EQ(ops::read_text_file(path), "first");
  std::filesystem::remove(path);
}

}  // namespace
}  // namespace tributary::cli
