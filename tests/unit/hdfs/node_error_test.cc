#include "node_error.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace tributary::hdfs {
namespace {

std::string error_of(long status, std::string_view body) {
  const ByteView bytes = as_bytes(body);
  const auto error = find_error({status, {}, {bytes.begin(), bytes.end()}});
  if (!error) return "";
  const char* const remedy = error->code == Errc::kIo         ? "later"
                             : error->code == Errc::kNotFound ? "none"
                                                              : "never";
  return fmt::format("{}, {}", remedy, error->message);
}
std::string error_of(long status, std::string_view name, std::string_view message) {
  return error_of(status,
                  fmt::format(R"({{"RemoteException":{{"exception":"{}","message":"{}"}}}})", name, message));
}

TEST(NodeError, Advice_FitsTheCause) {
  EXPECT_EQ(error_of(403, "SafeModeException", "Cannot rename /f."),
            "later, it responded with 403 SafeModeException (Cannot rename /f.): safe mode ends when enough "
            "data nodes "
            "have reported, or with 'hdfs dfsadmin -safemode leave'");
  for (const char* name :
       {"DSQuotaExceededException", "NSQuotaExceededException", "QuotaByStorageTypeExceededException"})
    EXPECT_EQ(
        error_of(403, name, "m"),
        fmt::format("never, it responded with 403 {} (m): raise the folder's quota, or delete files", name));
  EXPECT_EQ(error_of(400, "IllegalArgumentException", R"(Invalid value for webhdfs parameter \"user.name\")"),
            "never, it responded with 400 IllegalArgumentException (Invalid value for webhdfs parameter "
            "\"user.name\"): "
            "correct the user's name");
  EXPECT_EQ(error_of(403, "RemoteException", "Invalid path name /a:b"),
            "never, it responded with 403 RemoteException (Invalid path name /a:b): HDFS does not allow ':' "
            "in names");
  EXPECT_EQ(error_of(400, "InvalidPathException", "m"),
            "never, it responded with 400 InvalidPathException (m)");
}

// A name node that checks a token names the true cause only in the message.
TEST(NodeError, WrappedExceptions_Count) {
  const std::string_view prefix = "Failed to obtain user group information: SecretManager$InvalidToken: ";
  EXPECT_TRUE(
      error_of(403, "SecurityException", fmt::format("{}StandbyException", prefix)).starts_with("later"));
  EXPECT_TRUE(error_of(403, "SecurityException", fmt::format("{}it is expired", prefix))
                  .ends_with(": put a new delegation token into its file"));
}

TEST(NodeError, AnswersWithoutException_AreToldByTheirStatus) {
  EXPECT_EQ(error_of(201, ""), "");
  EXPECT_EQ(error_of(307, ""), "");
  EXPECT_EQ(error_of(503, "<html>"), "later, it responded with 503");
  EXPECT_EQ(error_of(401, "<html>"),
            "never, it responded with 401: this cluster needs a valid delegation token or Kerberos ticket");
  for (const char* body :
       {"", "[1]", "{}", "{\"RemoteException\":7}", "{\"RemoteException\":{\"message\":{}}}", "\xFF{"})
    EXPECT_EQ(error_of(404, body), "never, it responded with 404: is this the web address of a name node?")
        << body;
}

}  // namespace
}  // namespace tributary::hdfs
