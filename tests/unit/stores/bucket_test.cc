// Prefixes and listings in stores with odd habits.
#include <gmock/gmock.h>

#include "odd_store.h"

namespace tributary::stores {
namespace {

using Keys = std::vector<std::string>;
using testing::HasSubstr;

TEST(Prefix, ObjectsGoWhereEarlierVersionsPutThem) {
  const std::tuple<std::string, std::string> cases[] = {
      {"a", "a"},     {"/a/", "a/"},   {"/", ""},          {"a//b/", "a/b/"},
      {"./a/", "a/"}, {"../a/", "a/"}, {"a b/ü", "a b/ü"}, {"s3://b/a/", "s3:/b/a/"}};
  for (const auto& [typed, in_minio] : cases) {
    for (const bool is_minio : {false, true}) {
      SCOPED_TRACE(fmt::format("{} {}", typed, is_minio));
      const std::string place = is_minio ? in_minio : typed;
      OddStore used({.is_minio = is_minio}, {place + "c/old"}), fresh({.is_minio = is_minio});
      for (OddStore* store : {&used, &fresh}) {
        EXPECT_EQ(error_of(store->open({"s3.prefix=" + typed})->put("c/new", {})), "");
        EXPECT_TRUE(store->has(place + "c/new"));
      }
      const auto reader = used.open({"s3.prefix=" + typed});
      EXPECT_EQ(listed(*reader, {"c/", "", ""}), (Keys{"c/new", "c/old"}));
      EXPECT_EQ(error_of(reader->get("c/old", 0, 1)), "");
      EXPECT_THAT(reader->name(), testing::StartsWith("s3://b/" + place + " at "));
    }
  }
}

TEST(Prefix, NeighbourWithTheCleanPrefix_DoesNotMoveTheArchive) {
  OddStore store({}, {"a/other/k"});
  EXPECT_EQ(error_of(store.open({"s3.prefix=/a/"})->put("c/k", {})), "");
  EXPECT_TRUE(store.has("/a/c/k"));
}

TEST(Prefix, KeysThatMayOnlyRead_FindTheArchive) {
  OddStore store({.is_minio = true, .is_read_only = true}, {"a/c/k"});
  const auto reader = store.open({"s3.prefix=/a/"});
  EXPECT_EQ(listed(*reader, {"c/", "", ""}), Keys{"c/k"});
  EXPECT_THAT(error_of(reader->put("c/new", {})), HasSubstr("s3:PutObject"));
}

TEST(Prefix, OfHourlyFiles_IsCleanedWhereItMustBe) {
  for (const bool is_minio : {false, true}) {
    OddStore store({.is_minio = is_minio});
    EXPECT_EQ(error_of(store.open({"s3.prefix=a/", "hourly.prefix=/data/"})->put("/data/t/f", {})), "");
    EXPECT_TRUE(store.has(is_minio ? "a/data/t/f" : "a//data/t/f"));
  }
}

Keys numbered_keys(int count) {
  Keys keys;
  for (int i = 0; i < count; ++i) keys.push_back(fmt::format("p/{:05}", 2 * i));
  return keys;
}

TEST(Prefix, ThatTheStoreCleansInListings_IsFoundWithoutListingAll) {
  const Keys keys = numbered_keys(100);
  OddStore odd({.is_minio = true, .lists_without_slash = true}, {keys.begin(), keys.end()});
  const auto store = odd.open({"s3.prefix=/p/"});
  EXPECT_EQ(error_of(store->get("00002", 0, 1)), "");
  EXPECT_LE(store->traffic().requests, 5u);
}

TEST(Pages, OfAnyLength_GiveEachKeyOnce) {
  const Keys keys = numbered_keys(330);
  for (uint64_t seed = 0; seed < 12; ++seed) {
    Random sizes(seed), random(seed);
    const bool gives_tokens = seed % 3 != 0;
    const auto page_size = [&] { return gives_tokens && sizes.one_in(2) ? 0 : 1 + sizes.below(40); };
    OddStore odd({.ignores_start = seed % 3 == 1, .gives_tokens = gives_tokens, .page_size = page_size},
                 {keys.begin(), keys.end()});
    const auto store = odd.open();
    for (int round = 0; round < 5; ++round) {
      const std::string after = round == 0 ? "" : fmt::format("p/{:05}", random.below(700));
      const Keys rest(std::ranges::upper_bound(keys, after), keys.end());
      ASSERT_EQ(listed(*store, {"p/", after, ""}), rest) << seed;
      ASSERT_GE(store->list({"p/", after, ""})->objects.size(), std::min<size_t>(rest.size(), 100)) << seed;
    }
  }
}

TEST(Pages, OfAStoreThatIgnoresTheStart_AreNotReadAgainAndAgain) {
  const Keys keys = numbered_keys(3000);
  OddStore odd({.ignores_start = true, .page_size = [] { return size_t{100}; }}, {keys.begin(), keys.end()});
  const auto store = odd.open();
  EXPECT_EQ(listed(*store, {"p/", "", ""}), keys);
  EXPECT_LE(store->traffic().requests, 2 * 30u);
  // This key stands between two pages, where a token does not reach.
  ASSERT_TRUE(store->put("p/00399", {}));
  EXPECT_EQ(store->list({"p/", "p/00398", ""})->objects.at(0).key, "p/00399");
}

TEST(Pages, ThatLeadNowhere_AreAnError) {
  for (const auto& [token, cause] :
       {std::pair("t", "repeats a continuation token"), {"", "neither objects nor a continuation token"}}) {
    http::FakeServer server({http::answer_text(
        "200 OK", fmt::format("<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>{}"
                              "</NextContinuationToken></ListBucketResult>",
                              token))});
    const auto store =
        opened({"s3.bucket=b", "s3.endpoint=" + server.url()},
               cloud::surroundings_of({{"AWS_ACCESS_KEY_ID", "AK"}, {"AWS_SECRET_ACCESS_KEY", "SK"}}));
    EXPECT_THAT(error_of(store->list({"p/", "", ""})),
                testing::AllOf(HasSubstr("s3://b/p/"), HasSubstr(cause)));
  }
}

std::string complaints_about(const Keys& settings) {
  return config::describe(load_settings(settings).errors);
}

TEST(Settings, ThatCannotWork_AreRefusedWithTheWayOut) {
  EXPECT_THAT(complaints_about({"s3.bucket=s3://b/a"}),
              HasSubstr("put a path prefix in tributary.archive.s3.prefix"));
  EXPECT_THAT(complaints_about({"s3.bucket=b", "s3.endpoint=http://store/b"}), HasSubstr("without a path"));
  EXPECT_THAT(complaints_about({"s3.bucket=b", "s3.endpoint=store:9000"}),
              HasSubstr("http(s)://host[:port]"));
  EXPECT_THAT(complaints_about({"s3.bucket=b", "gcs.bucket=b"}), HasSubstr("are both set"));
  EXPECT_THAT(complaints_about({"gcs.bucket=b", "gcs.prefix=gs://b/a"}),
              HasSubstr("a folder within the bucket"));
  EXPECT_THAT(complaints_about({"azure.container=Backup"}), HasSubstr("lower-case"));
  EXPECT_THAT(complaints_about({"azure.container=box", "azure.endpoint=https://a.blob.core.windows.net/box"}),
              HasSubstr("without the container"));
  EXPECT_EQ(complaints_about({"s3.bucket=tenant:b", "s3.endpoint=http://store:9000/"}), "");
  EXPECT_EQ(complaints_about({"azure.container=box", "topics=t"}), "");
  EXPECT_EQ(complaints_about({"gcs.bucket=b", "hourly.topics=t"}), "");
}

TEST(Settings, OfAnOutsideCatalog_AreCheckedTogether) {
  const auto about = [](Keys settings) {
    for (std::string& one : settings) one.insert(0, "tributary.table.catalog.");
    settings.emplace_back("tributary.archive.s3.bucket=b");
    return config::describe(config::load({{}, {}, std::move(settings)}, config::real_surroundings()).errors);
  };
  EXPECT_EQ(about({"url=https://catalog.example/api", "client.id=a", "client.secret=b", "namespace=a.b"}),
            "");
  EXPECT_THAT(about({"url=catalog.example"}), HasSubstr("http(s)://"));
  EXPECT_THAT(about({"url=http://c/v1/"}), HasSubstr("without /v1"));
  EXPECT_THAT(about({"token=a"}), HasSubstr("needs tributary.table.catalog.url"));
  EXPECT_THAT(about({"url=http://c", "client.id=a"}), HasSubstr("client.secret"));
  EXPECT_THAT(about({"url=http://c", "namespace=a..b"}), HasSubstr("dots between"));
}

TEST(Settings, SecretInTheWrongPlace_IsRefusedAndNotShown) {
  for (const char* setting :
       {"azure.endpoint=https://a/?sig=hidden", "azure.credentials.file=AccountKey=hidden"})
    EXPECT_THAT(complaints_about({"azure.container=box", setting}),
                testing::AllOf(HasSubstr("expected"), testing::Not(HasSubstr("hidden"))));
}

}  // namespace
}  // namespace tributary::stores
