#include "tributary/stores/hourly_store.h"

#include <spdlog/spdlog.h>

#include "tributary/cloud/prefix.h"
#include "tributary/hdfs/client.h"

namespace tributary::stores {
namespace {

class Hdfs final : public archive::FileStore {
 public:
  explicit Hdfs(hdfs::ClientOptions options)
      : name_(fmt::format("HDFS at {}", fmt::join(options.name_nodes, ", "))), client_(std::move(options)) {}
  Status put(const std::string& name, ByteView content) override {
    return client_.put("/" + cloud::cleaned_prefix(name), content);
  }
  std::string name() const override { return name_; }
  std::string delay() const override { return client_.delay(); }

 private:
  const std::string name_;
  hdfs::Client client_;
};

}  // namespace

std::unique_ptr<archive::FileStore> open_hdfs(const config::Values& values, NodeId node,
                                              const std::atomic<bool>& cancelled) {
  hdfs::ClientOptions options;
  options.name_nodes = values.get_list("tributary.archive.hourly.hdfs.urls");
  options.user = values.get_string("tributary.archive.hourly.hdfs.user");
  options.writer = std::to_string(raw(node));
  options.token_file = values.get_string("tributary.archive.hourly.hdfs.token.file");
  options.kerberos = values.get_bool("tributary.archive.hourly.hdfs.kerberos");
  options.ca_file = values.get_string("tributary.archive.hourly.hdfs.ca.file");
  options.cancelled = &cancelled;
  spdlog::info("hourly files go to HDFS, name nodes {}", fmt::join(options.name_nodes, ", "));
  return std::make_unique<Hdfs>(std::move(options));
}

}  // namespace tributary::stores
