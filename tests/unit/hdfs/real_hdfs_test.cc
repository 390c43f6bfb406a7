// Runs against the cluster that tests/interop/stores/hdfs has started, and is skipped without one.
#include <gtest/gtest.h>

#include <filesystem>

#include "tributary/base/whole_file.h"
#include "tributary/hdfs/client.h"

namespace tributary::hdfs {
namespace {

std::string variable(const char* name) {
  const char* const value = std::getenv(name);
  return value ? value : "";
}

TEST(RealHdfs, Folder_IsCopied) {
  const std::string folder = variable("HDFS_SOURCE");
  if (folder.empty()) GTEST_SKIP() << "HDFS_SOURCE is not set";
  ClientOptions options;
  for (const auto part : std::views::split(variable("HDFS_NAME_NODES"), ','))
    options.name_nodes.emplace_back(part.begin(), part.end());
  options.user = variable("HDFS_USER");
  options.writer = variable("HDFS_WRITER");
  options.token_file = variable("HDFS_TOKEN_FILE");
  options.kerberos = !variable("KRB5_CLIENT_KTNAME").empty();
  Client client(options);
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
    if (!entry.is_regular_file()) continue;
    const auto content = read_whole(entry.path());
    ASSERT_TRUE(content) << content.error().message;
    const Status done = client.put(entry.path().string().substr(folder.size()), as_bytes(*content));
    ASSERT_TRUE(done) << done.error().message;
  }
}

}  // namespace
}  // namespace tributary::hdfs
