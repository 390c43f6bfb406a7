// What the archive expects of every object store. tests/interop/stores/object-stores runs these tests against
// real stores. STORE_SETTINGS has the settings of one, a line each, and STORE_KIND is s3, azure or gcs.
#include <gmock/gmock.h>

#include "opened_store.h"
#include "tributary/base/random.h"

namespace tributary::stores {
namespace {

using Names = std::vector<std::string>;

class Contract : public testing::Test {
 protected:
  void SetUp() override {
    if (!std::getenv("STORE_SETTINGS")) GTEST_SKIP() << "STORE_SETTINGS is not set";
    store_ = open_with({"prefix=" + folder_ + "/"});
  }
  // The settings are given without "tributary.archive.KIND.".
  static std::unique_ptr<archive::ObjectStore> open_with(const Names& more) {
    Names settings;
    std::istringstream lines(std::getenv("STORE_SETTINGS"));
    for (std::string line; std::getline(lines, line);) settings.push_back(line);
    settings.insert(settings.end(), more.begin(), more.end());
    for (std::string& setting : settings) setting.insert(0, fmt::format("{}.", std::getenv("STORE_KIND")));
    return opened(settings, cloud::real_surroundings());
  }
  void put_all(const Names& keys) {
    for (const std::string& key : keys) ASSERT_EQ(error_of(store_->put(key, as_bytes(key))), "");
  }

  const std::string folder_ = fmt::format("contract-{}", Random::from_system().below(UINT64_MAX));
  std::unique_ptr<archive::ObjectStore> store_;
};

TEST_F(Contract, Objects_ComeBackAsTheyWere) {
  const Names keys{"k/a b", "k/a%2Bb", "k/a+b", "k/hr=03/x", "k/q?&#<", "k/\u00fc/\U0001F600"};
  put_all(keys);
  for (const std::string& key : keys) EXPECT_EQ(text_of(store_->get(key, 0, 100)), key);
  EXPECT_EQ(listed(*store_, {"k/", "", ""}), keys);
  EXPECT_EQ(listed(*store_, {"k/a ", "", ""}), Names{"k/a b"});
  EXPECT_EQ(listed(*store_, {"k/", "k/a+b", ""}), Names(keys.begin() + 3, keys.end()));
}

TEST_F(Contract, Ranges_EndWithTheObject) {
  put_all({"0123456789"});
  ASSERT_EQ(error_of(store_->put("empty", {})), "");
  EXPECT_EQ(text_of(store_->get("0123456789", 2, 3)), "234");
  EXPECT_EQ(text_of(store_->get("0123456789", 8, 100)), "89");
  EXPECT_EQ(text_of(store_->get("0123456789", 4, UINT64_MAX)), "456789");
  EXPECT_EQ(text_of(store_->get("0123456789", 10, 1)), "");
  EXPECT_EQ(text_of(store_->get("empty", 0, 100)), "");
}

TEST_F(Contract, LargeObject_IsReadInRanges) {
  Random random(1);
  std::vector<uint8_t> content((9 << 20) + 1);
  for (uint8_t& byte : content) byte = static_cast<uint8_t>(random.below(256));
  ASSERT_EQ(error_of(store_->put("large", content)), "");
  const auto listing = store_->list({"", "", ""});
  ASSERT_EQ(error_of(listing), "");
  ASSERT_EQ(listing->objects.at(0).size, content.size());
  EXPECT_TRUE(archive::get_in_ranges(*store_, "large", content.size()) == content);
  EXPECT_GE(store_->traffic().sent_bytes, content.size());
  EXPECT_GE(store_->traffic().received_bytes, content.size());
  EXPECT_EQ(error_of(store_->remove("large")), "");
}

TEST_F(Contract, PutNew_KeepsTheFirstContent) {
  ASSERT_EQ(error_of(store_->put_new("k", as_bytes("first"))), "");
  const Status second = store_->put_new("k", as_bytes("second"));
  ASSERT_FALSE(second);
  EXPECT_EQ(second.error().code, Errc::kExists) << second.error().message;
  EXPECT_EQ(text_of(store_->get("k", 0, 100)), "first");
  ASSERT_EQ(error_of(store_->replace("k", as_bytes("third"))), "");
  EXPECT_EQ(text_of(store_->get("k", 0, 100)), "third");
}

TEST_F(Contract, RemovedObject_IsNotFound) {
  put_all({"k"});
  for (int i = 0; i < 2; ++i) EXPECT_EQ(error_of(store_->remove("k")), "");
  const auto content = store_->get("k", 0, 100);
  ASSERT_FALSE(content);
  EXPECT_EQ(content.error().code, Errc::kNotFound);
  EXPECT_THAT(content.error().message, testing::HasSubstr(folder_ + "/k"));
  EXPECT_EQ(listed(*store_, {"", "", ""}), Names{});
  EXPECT_EQ(store_->traffic().failures, 0u);
}

TEST_F(Contract, Folders_AreListedOnce) {
  put_all({"f/a-b/1", "f/a/1", "f/a/2", "f/a0", "f/c/1", "g"});
  EXPECT_EQ(listed(*store_, {"f/", "", "/"}), (Names{"f/a-b/", "f/a/", "f/a0", "f/c/"}));
  EXPECT_EQ(listed(*store_, {"f/", "f/a/", "/"}), (Names{"f/a0", "f/c/"}));
  EXPECT_EQ(listed(*store_, {"f/", "f/a/\U0010FFFF", ""}), (Names{"f/a0", "f/c/1"}));
  EXPECT_EQ(listed(*store_, {"f/", "f/c/", "/"}), Names{});
}

TEST_F(Contract, LongListing_TakesOneRequestForEachThousand) {
  Names keys, folders;
  for (int i = 0; i < 1010; ++i) {
    folders.push_back(fmt::format("p/{:020}/", 10 * i));
    keys.push_back(folders.back() + "o");
  }
  put_all(keys);
  const uint64_t before = store_->traffic().requests;
  EXPECT_EQ(listed(*store_, {"p/", "", ""}), keys);
  EXPECT_EQ(listed(*store_, {"p/", "", "/"}), folders);
  EXPECT_EQ(listed(*store_, {"p/", fmt::format("p/{:020}", 10'045), ""}),
            Names(keys.begin() + 1005, keys.end()));
  EXPECT_LE(store_->traffic().requests - before, 5u);
}

TEST_F(Contract, AnyPrefix_Works) {
  for (const char* form : {"{}", "/{}/", "//{}", "{}//b/", "./{}/", "{}/./b/", "x/../{}/", "{} b/\u00fc+/"}) {
    const std::string prefix =
        fmt::format(fmt::runtime(form), fmt::format("{}-{}", folder_, std::hash<std::string>()(form)));
    SCOPED_TRACE(prefix);
    ASSERT_EQ(error_of(open_with({"prefix=" + prefix})->put("c/k", as_bytes("v"))), "");
    const auto reader = open_with({"prefix=" + prefix});
    EXPECT_EQ(listed(*reader, {"c/", "", ""}), Names{"c/k"});
    EXPECT_EQ(reader->list({"", "", "/"}).value_or(archive::Listing()).prefixes, Names{"c/"});
    EXPECT_EQ(text_of(reader->get("c/k", 0, 100)), "v");
  }
}

TEST_F(Contract, SlashAsPrefix_Works) {
  const auto store = open_with({"prefix=/"});
  ASSERT_EQ(error_of(store->put(folder_ + "/k", as_bytes("v"))), "");
  EXPECT_EQ(listed(*store, {folder_ + "/", "", ""}), Names{folder_ + "/k"});
}

TEST_F(Contract, MissingBucket_IsAnErrorThatNamesIt) {
  const bool is_azure = std::string_view(std::getenv("STORE_KIND")) == "azure";
  const auto store = open_with({is_azure ? "container=missing" : "bucket=missing"});
  for (const Status& done :
       {store->put("k", as_bytes("v")), store->list({"", "", ""}).map([](const auto&) {})}) {
    ASSERT_FALSE(done);
    EXPECT_EQ(done.error().code, Errc::kInvalidArgument);
    EXPECT_THAT(done.error().message,
                testing::AllOf(testing::HasSubstr("://missing/"), testing::HasSubstr("create the")));
  }
}

}  // namespace
}  // namespace tributary::stores
