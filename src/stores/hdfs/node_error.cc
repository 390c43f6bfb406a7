#include "node_error.h"

#include <fmt/format.h>

#include "tributary/base/json.h"
#include "tributary/http/policy.h"

namespace tributary::hdfs {
namespace {

struct KnownError {
  std::string_view mark;  // a part of the exception's name or message
  Errc code;
  std::string_view advice = "";
};
constexpr std::string_view kLogin = "this cluster needs a valid delegation token or Kerberos ticket";
// The first match counts, because a node may wrap the exception of another node.
constexpr KnownError kKnownErrors[] = {
    {"StandbyException", Errc::kIo},
    {"RetriableException", Errc::kIo},
    {"SafeModeException", Errc::kIo,
     "safe mode ends when enough data nodes have reported, or with 'hdfs dfsadmin -safemode leave'"},
    {"InvalidToken", Errc::kInvalidArgument, "put a new delegation token into its file"},
    {"Failed to obtain user group information", Errc::kInvalidArgument, kLogin},
    {"AccessControlException", Errc::kInvalidArgument, "let this user write there"},
    {"QuotaExceededException", Errc::kInvalidArgument, "raise the folder's quota, or delete files"},
    {"QuotaByStorageTypeExceededException", Errc::kInvalidArgument,
     "raise the folder's quota, or delete files"},
    {"could only be written to", Errc::kIo, "are there data nodes with free space?"},
    {"Failed to find datanode", Errc::kIo, "are there data nodes with free space?"},
    {"\"user.name\"", Errc::kInvalidArgument, "correct the user's name"},
    {"Invalid path name", Errc::kInvalidArgument, "HDFS does not allow ':' in names"},
    {"path component name limit", Errc::kInvalidArgument},
    {"LeaseExpiredException", Errc::kIo},
    {"FileNotFoundException", Errc::kNotFound},
    {"RemoteException", Errc::kIo},
    {"java.io.IOException", Errc::kIo},
};

// The status decides if the exception is unknown, or if the response comes from a proxy and has none.
KnownError known_error(const std::string& exception, long status) {
  for (const KnownError& known : kKnownErrors)
    if (exception.find(known.mark) != std::string::npos) return known;
  if (status == 401) return {"", Errc::kInvalidArgument, kLogin};
  const bool passes = http::is_passing_status(status);
  if (passes || !exception.empty()) return {"", passes ? Errc::kIo : Errc::kInvalidArgument};
  return {"", Errc::kInvalidArgument, "is this the web address of a name node?"};
}

}  // namespace

std::optional<Error> find_error(const http::Answer& answer) {
  if (answer.is_success() || answer.status == 307) return std::nullopt;
  const nlohmann::json document = read_json(as_text(answer.body));
  const auto found = document.find("RemoteException");
  const nlohmann::json exception = found == document.end() ? nlohmann::json() : *found;
  std::string message = text_member(exception, "message");
  message.resize(std::min(message.find('\n'), message.size()));  // a stack trace follows
  const std::string name = text_member(exception, "exception");
  const KnownError known =
      known_error(text_member(exception, "javaClassName") + name + message, answer.status);
  std::string text = fmt::format("it responded with {}", answer.status);
  if (!name.empty()) text += fmt::format(" {}", name);
  if (!message.empty()) text += fmt::format(" ({})", message);
  if (!known.advice.empty()) text += fmt::format(": {}", known.advice);
  return Error{known.code, std::move(text)};
}

}  // namespace tributary::hdfs
