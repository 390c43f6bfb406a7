#include "tributary/hdfs/client.h"

#include <fmt/format.h>

#include "cluster.h"
#include "tributary/base/json.h"
#include "tributary/http/delays.h"
#include "tributary/http/pauses.h"
#include "tributary/http/policy.h"

namespace tributary::hdfs {
namespace {

// The hidden file is in the same folder, because a rename cannot leave an encryption zone. Its name begins
// with a dot, because Spark reads names that begin with '_' if they have a '='.
std::string hidden(std::string path) { return path.insert(path.rfind('/') + 1, "._"); }

Result<uint64_t> parse_length(ByteView answer) {
  const nlohmann::json document = read_json(as_text(answer));
  const auto status = document.find("FileStatus");
  if (status != document.end() && status->is_object()) {
    if (status->value("type", nlohmann::json()) == "DIRECTORY")
      return fail(Errc::kInvalidArgument, "there is a folder with this name");
    const auto length = status->find("length");
    if (length != status->end() && length->is_number_unsigned()) return length->get<uint64_t>();
  }
  return fail(Errc::kIo, "the response does not come from a name node");
}

}  // namespace

struct Client::Impl {
  Cluster cluster;
  http::Delays delays{};

  // Returns nothing if there is no such file.
  Result<std::optional<uint64_t>> length_of(const std::string& path, http::Deadline deadline);
  Status create(const std::string& path, ByteView content, http::Deadline deadline);
  Status rename(const std::string& from, const std::string& to, http::Deadline deadline);
  Status write(const std::string& path, ByteView content, http::Deadline deadline);
};

Client::Client(ClientOptions options) : impl_(new Impl{Cluster(std::move(options))}) {}
Client::~Client() = default;

Result<std::optional<uint64_t>> Client::Impl::length_of(const std::string& path, http::Deadline deadline) {
  const auto answer = cluster.ask({"GET", path, {{"op", "GETFILESTATUS"}}}, deadline);
  if (!answer && answer.error().code == Errc::kNotFound) return std::nullopt;
  if (!answer) return tl::unexpected(answer.error());
  return parse_length(answer->body);
}

Status Client::Impl::create(const std::string& path, ByteView content, http::Deadline deadline) {
  TRIBUTARY_ASSIGN(const http::Answer answer,
                   cluster.ask({"PUT", path, {{"op", "CREATE"}, {"overwrite", "true"}}}, deadline));
  const std::string address = answer.header("location");
  if (address.empty()) return fail(Errc::kIo, "the name node did not return a data node");
  // The address may have a token, and the content is not for everybody's eyes.
  const auto target = http::redirect_target(cluster.active_node(), address);
  if (!target) return fail(target.error().code, "the name node: " + target.error().message);
  return cluster.upload(address, content, deadline);
}

Status Client::Impl::rename(const std::string& from, const std::string& to, http::Deadline deadline) {
  const http::Parameters rename{{"op", "RENAME"}, {"destination", to}, {"renameoptions", "OVERWRITE"}};
  TRIBUTARY_ASSIGN(const http::Answer answer, cluster.ask({"PUT", from, rename}, deadline));
  // Gateways do not know the option OVERWRITE. They answer false if the file exists.
  if (as_text(answer.body).find("false") == std::string_view::npos) return {};
  return fail(Errc::kInvalidArgument, fmt::format("this gateway cannot replace {}: delete it", to));
}

// Makes one attempt. Another client may write the same hidden file meanwhile. So the file first gets a name
// of this writer, and it gets its final name only if it is complete.
Status Client::Impl::write(const std::string& path, ByteView content, http::Deadline deadline) {
  const std::string shared = hidden(path);
  const std::string own = shared + "." + cluster.options().writer;
  TRIBUTARY_ASSIGN(const auto present, length_of(path, deadline));
  if (present == content.size()) {
    for (const std::string& left_over : {shared, own})
      TRIBUTARY_TRY(cluster.ask({"DELETE", left_over, {{"op", "DELETE"}}}, deadline));
    return {};
  }
  const auto time_left = deadline - std::chrono::steady_clock::now();
  TRIBUTARY_TRY(create(shared, content, deadline));
  deadline = std::chrono::steady_clock::now() + time_left;  // a slow line may have taken much longer
  TRIBUTARY_TRY(rename(shared, own, deadline));
  TRIBUTARY_ASSIGN(const auto written, length_of(own, deadline));
  if (written != content.size()) return fail(Errc::kIo, "another client is writing the same file");
  return rename(own, path, deadline);
}

Status Client::put(const std::string& path, ByteView content) {
  if (!path.starts_with('/') || path.ends_with('/'))
    return fail(Errc::kInvalidArgument, fmt::format("'{}' is not the absolute path of a file", path));
  const ClientOptions& options = impl_->cluster.options();
  const http::Deadline deadline = std::chrono::steady_clock::now() + options.call_timeout;
  http::Pauses pauses(deadline, options.cancelled);
  http::Delays::Entry delay(impl_->delays);
  const auto named = [&](const Error& cause) {
    return fmt::format("cannot write {} to HDFS: {}", path, cause.message);
  };
  while (true) {
    const Status done = impl_->write(path, content, deadline);
    if (done) return {};
    // If the hidden file is not found, another writer may have renamed it.
    const bool passes = done.error().code == Errc::kIo || done.error().code == Errc::kNotFound;
    if (!passes) return fail(done.error().code, named(done.error()));
    delay.set(named(done.error()));
    if (!pauses.wait_after(done.error())) return fail(Errc::kIo, named(pauses.cause()));
  }
}

std::string Client::delay() const { return impl_->delays.oldest(); }

}  // namespace tributary::hdfs
