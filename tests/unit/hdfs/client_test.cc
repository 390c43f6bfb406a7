#include "tributary/hdfs/client.h"

#include <gtest/gtest.h>

#include <fstream>

#include "cluster.h"
#include "fake_hdfs.h"

namespace tributary::hdfs {
namespace {

using Files = std::map<std::string, std::string>;

std::string put(const ClientOptions& options, const std::string& path, std::string_view content = "new") {
  const Status done = Client(options).put(path, as_bytes(content));
  return done ? "" : done.error().message;
}

TEST(Client, Put_ShowsOnlyWholeFiles) {
  FakeHdfs hdfs;
  EXPECT_EQ(put(hdfs.options(), "/d/f"), "");
  EXPECT_EQ(hdfs.files(), (Files{{"/d/f", "new"}}));
  const auto requests = hdfs.requests();
  ASSERT_EQ(requests.size(), 6u);
  EXPECT_EQ(requests[0].line(), "GET /webhdfs/v1/d/f?op=GETFILESTATUS&user.name=etl HTTP/1.1");
  EXPECT_EQ(requests[1].line(), "PUT /webhdfs/v1/d/._f?op=CREATE&overwrite=true&user.name=etl HTTP/1.1");
  EXPECT_EQ(requests[1].body, "");
  EXPECT_EQ(requests[2].body, "new");
  EXPECT_EQ(requests[2].header("content-type"), "application/octet-stream");
  EXPECT_EQ(requests[3].line(),
            "PUT /webhdfs/v1/d/._f?destination=%2Fd%2F._f.1&op=RENAME&renameoptions=OVERWRITE&user.name=etl "
            "HTTP/1.1");
  EXPECT_EQ(requests[4].line(), "GET /webhdfs/v1/d/._f.1?op=GETFILESTATUS&user.name=etl HTTP/1.1");
  EXPECT_EQ(requests[5].line(),
            "PUT /webhdfs/v1/d/._f.1?destination=%2Fd%2Ff&op=RENAME&renameoptions=OVERWRITE&user.name=etl "
            "HTTP/1.1");
}

TEST(Client, AnyPath_ArrivesAsItIs) {
  for (const std::string path : {"/a b/hr=03/c+d%41", "/\u00fc/\U0001F600;&?#'\"", "/%2F..%00/[x]{y}|\\^`"}) {
    FakeHdfs hdfs;
    EXPECT_EQ(put(hdfs.options(), path), "");
    EXPECT_EQ(hdfs.files(), (Files{{path, "new"}}));
  }
}

TEST(Client, EmptyFile_IsStored) {
  FakeHdfs hdfs;
  EXPECT_EQ(put(hdfs.options(), "/f", ""), "");
  EXPECT_EQ(hdfs.files(), (Files{{"/f", ""}}));
}

TEST(Client, FileWithTheSameLength_IsLeftAlone) {
  FakeHdfs hdfs({}, {{"/d/f", "old"}, {"/d/._f", "ne"}, {"/d/._f.1", "new"}});
  EXPECT_EQ(put(hdfs.options(), "/d/f"), "");
  EXPECT_EQ(hdfs.files(), (Files{{"/d/f", "old"}}));
}

TEST(Client, FileWithAnotherLength_IsReplaced) {
  FakeHdfs hdfs({}, {{"/d/f", "older"}, {"/d/._f", "ne"}, {"/d/._f.1", "n"}});
  EXPECT_EQ(put(hdfs.options(), "/d/f"), "");
  EXPECT_EQ(hdfs.files(), (Files{{"/d/f", "new"}}));
}

// HttpFS renames as old name nodes do.
TEST(Client, GatewayThatCannotReplace_IsNoSuccess) {
  FakeHdfs hdfs({{"destination=%2Fd%2Ff&", answer_text("200 OK", R"({"boolean":false})")}},
                {{"/d/f", "older"}});
  EXPECT_EQ(put(hdfs.options(), "/d/f"),
            "cannot write /d/f to HDFS: this gateway cannot replace /d/f: delete it");
}

TEST(Client, WrongNames_AreRefused) {
  FakeHdfs hdfs(
      {{"GETFILESTATUS", answer_text("200 OK", R"({"FileStatus":{"length":0,"type":"DIRECTORY"}})")}});
  EXPECT_EQ(put(hdfs.options(), "/d", ""), "cannot write /d to HDFS: there is a folder with this name");
  for (const std::string path : {"", "f", "/d/"})
    EXPECT_EQ(put(hdfs.options(), path), "'" + path + "' is not the absolute path of a file");
  ClientOptions options;
  EXPECT_EQ(put(options, "/f"), "cannot write /f to HDFS: no name node is configured");
  options.name_nodes = {"hdfs://nn:8020"};
  EXPECT_EQ(
      put(options, "/f"),
      "cannot write /f to HDFS: the name node 'hdfs://nn:8020' is not of the form http(s)://host[:port]");
}

class Token : public ::testing::Test {
 protected:
  void write(const std::string& text) const { std::ofstream(path_) << text; }
  void TearDown() override { std::filesystem::remove(path_); }

  const std::string path_ = ::testing::TempDir() + "delegation-token";
};

TEST_F(Token, File_IsReadForEachRequest) {
  FakeHdfs hdfs;
  ClientOptions options = hdfs.options();
  options.token_file = path_;
  Client client(options);
  for (const std::string token : {"HAAEcm9vdA", "HAAEcm9vdB-_"}) {
    write(token + "\n");
    EXPECT_TRUE(client.put("/" + token, as_bytes("x")));
    EXPECT_NE(hdfs.requests().back().line().find("delegation=" + token + "&"), std::string::npos);
  }
}

TEST_F(Token, WrongFile_IsExplained) {
  ClientOptions options = FakeHdfs().options();
  options.token_file = path_;
  EXPECT_EQ(put(options, "/f"),
            "cannot write /f to HDFS: cannot read " + path_ + ": No such file or directory");
  for (const std::string& text : {std::string(), std::string("HDTS\0\1", 6), std::string(R"({"Token":1})")}) {
    write(text);
    EXPECT_EQ(put(options, "/f"), "cannot write /f to HDFS: " + path_ +
                                      " has no delegation token: it must be the urlString that "
                                      "GETDELEGATIONTOKEN returns");
  }
}

TEST_F(Token, Errors_DoNotHaveIt) {
  const std::string refusal = exception("403 Forbidden", "InvalidToken", "HAAEcm9vdA is expired: HAAEcm9vdA");
  write("HAAEcm9vdA");
  for (const char* step : {"GETFILESTATUS", "data=true"}) {
    FakeHdfs hdfs({{step, refusal}});
    ClientOptions options = hdfs.options();
    options.token_file = path_;
    const std::string message = put(options, "/f");
    EXPECT_TRUE(
        message.ends_with(" 403 InvalidToken (… is expired: …): put a new delegation token into its file"))
        << message;
  }
}

TEST(Client, Threads_ShareAClient) {
  FakeHdfs hdfs;
  Client client(hdfs.options());
  std::vector<std::thread> threads;
  for (int i = 0; i < 4; ++i)
    threads.emplace_back([&, i] {
      for (int n = 0; n < 20; ++n) EXPECT_TRUE(client.put(fmt::format("/{}/{}", i, n), as_bytes("x")));
    });
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(hdfs.files().size(), 80u);
}

// HttpFS redirects to itself, and gives no token as a name node does.
TEST(Client, UploadWithKerberos_LogsInUnlessItHasAToken) {
  const std::string address = "http://gateway:14000/webhdfs/v1/f?op=CREATE&data=true";
  EXPECT_TRUE(upload_request(address, {}, true).negotiates);
  EXPECT_FALSE(upload_request(address + "&delegation=t", {}, true).negotiates);
  EXPECT_FALSE(upload_request(address, {}, false).negotiates);
}

}  // namespace
}  // namespace tributary::hdfs
