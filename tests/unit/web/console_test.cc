#include "tributary/web/console.h"

#include <gmock/gmock.h>

namespace tributary::web {
namespace {

const ConsoleFile& page() { return *std::ranges::find(console_files(), "/", &ConsoleFile::path); }

TEST(Console, AllFiles_FitTheFirstView) {
  size_t bytes = 0;
  for (const ConsoleFile& file : console_files()) bytes += file.gzipped.size();
  EXPECT_LT(bytes, 280'000U) << "the first answers of the API need the rest of 300 KB";
}

TEST(Console, Page_ComesAsTheClientCanTakeIt) {
  admin::HttpResponse plain = serve(page(), {});
  EXPECT_THAT(plain.body, testing::HasSubstr("console.js"));
  EXPECT_THAT(plain.headers["Content-Security-Policy"],
              testing::StartsWith("default-src 'none'; script-src 'self';"));
  EXPECT_EQ(serve(page(), {"/", "", "", "GET", {{"accept-encoding", "gzip, br"}}}).body, page().gzipped);
  EXPECT_EQ(serve(page(), {"/", "", "", "GET", {{"if-none-match", plain.headers["ETag"]}}}).status, 304U);
  EXPECT_EQ(serve(page(), {"/", "", "", "GET", {{"if-none-match", "W/\"old\""}}}).status, 200U);
}

}  // namespace
}  // namespace tributary::web
