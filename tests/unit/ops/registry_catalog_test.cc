#include "common/registry_catalog.h"

namespace tributary::ops {
namespace {

class RegistryCatalogTest : public testing::Test, public schema::Service {
 protected:
  Result<schema::Reply> call(const schema::Call& call) override {
    ++calls_;
    if (outage_) return tl::unexpected(*outage_);
    if (!answers_.contains(call.target))
      return schema::Reply{404, R"({"error_code":40403,"message":"no such schema"})"};
    return schema::Reply{200, answers_[call.target]};
  }

  void put(const std::string& target, const std::string& text, const std::string& referenced = "") {
    nlohmann::json body = {{"schemaType", "JSON"}, {"schema", text}};
    if (!referenced.empty())
      body["references"].push_back({{"name", "r"}, {"subject", referenced}, {"version", 1}});
    answers_[target] = json_text(body);
  }

  std::map<std::string, std::string> answers_;
  std::optional<Error> outage_;
  size_t calls_ = 0;
  TimestampMs now_ = 0;
  RegistryCatalog catalog_{*this, [this] { return now_; }};
};

TEST_F(RegistryCatalogTest, FollowsReferencesInTheirContext_AndAsksOnce) {
  put("/schemas/ids/7?subject=%3A.eu%3Aa", R"({"$ref":"r"})", "b/c");
  put("/subjects/%3A.eu%3Ab%2Fc/versions/1?deleted=true", "{}");
  put("/schemas/guids/00000000-0000-0000-0000-000000000000?subject=a", "{}");
  for (int i = 0; i < 2; ++i) {
    EXPECT_EQ(catalog_.find(7, ":.eu:a").value()->imports().size(), 1);
    EXPECT_TRUE(catalog_.find(schema::Guid{}, "a"));
  }
  EXPECT_EQ(calls_, 3);
}

TEST_F(RegistryCatalogTest, BadSchemasAndCircles_AreVerdicts) {
  put("/schemas/ids/1", "{");
  put("/schemas/ids/2", "{}", "self");
  put("/subjects/self/versions/1?deleted=true", "{}", "self");
  answers_["/schemas/ids/3"] = "<html>";
  EXPECT_EQ(catalog_.find(1, "").error().code, Errc::kInvalidArgument);
  EXPECT_THAT(catalog_.find(2, "").error().message, testing::HasSubstr("circular"));
  EXPECT_FALSE(schema::is_verdict(catalog_.find(3, "").error()));
}

TEST_F(RegistryCatalogTest, Misses_AreFew_AndAreForgotten) {
  for (int32_t i = 0; i < 10'000; ++i) ASSERT_EQ(catalog_.find(1 + i / 2, "").error().code, Errc::kNotFound);
  EXPECT_EQ(calls_, RegistryCatalog::kMostMisses);
  put("/schemas/ids/1", "{}");
  now_ += RegistryCatalog::kPauseMs;
  EXPECT_TRUE(catalog_.find(1, ""));
}

TEST_F(RegistryCatalogTest, AnOutage_IsNoVerdict_ButAMissingRegistryIs) {
  outage_ = Error{Errc::kIo, "refused"};
  for (const int32_t id : {1, 2}) EXPECT_EQ(catalog_.find(id, "").error().code, Errc::kIo);
  now_ += RegistryCatalog::kPauseMs;
  outage_ = Error{Errc::kUnsupported, "there is no registry"};
  for (const int32_t id : {1, 2}) EXPECT_EQ(catalog_.find(id, "").error().code, Errc::kNotFound);
  EXPECT_EQ(calls_, 2);
}

}  // namespace
}  // namespace tributary::ops
