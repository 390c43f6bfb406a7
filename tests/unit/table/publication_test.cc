// An outside catalog shows the current table, and the files of what it shows exist.
#include "table_test.h"

namespace tributary::table::test {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;

// Applies updates as the specification of the REST catalog says.
class MemoryCatalog final : public OutsideCatalog {
 public:
  explicit MemoryCatalog(archive::ObjectStore& store) : store_(store) {}

  Result<std::string> load(const std::string&) override {
    if (is_down) return fail(Errc::kIo, "no response");
    if (table.is_null()) return fail(Errc::kNotFound, "no such table");
    if (!store_.get(registered_, 0, 1)) return fail(Errc::kNotFound, "its metadata file is gone");
    return garble(Json{{"metadata", table}}.dump());
  }
  Result<std::string> update(const std::string& name, const std::string& request) override {
    const Json parsed = Json::parse(request);
    for (const Json& one : parsed["requirements"]) {
      const bool holds =
          one.value("uuid", table["table-uuid"]) == table["table-uuid"] &&
          one.value("snapshot-id", table["current-snapshot-id"]) == table["current-snapshot-id"];
      if (!holds) return fail(Errc::kExists, "the table has changed");
    }
    for (const Json& one : parsed["updates"]) apply(one["action"].get<std::string>(), one);
    return load(name);
  }
  Status add(const std::string&, const std::string& url) override {
    if (!table.is_null()) return fail(Errc::kExists, "the table exists");
    registered_ = url.substr(url.find("tables/"));
    table = Json::parse(store_.get(registered_, 0, UINT64_MAX).value());
    return {};
  }
  Status remove(const std::string&) override {
    table = nullptr;
    return {};
  }

  Json table;
  bool is_down = false;
  std::function<std::string(std::string)> garble = std::identity();

 private:
  void apply(const std::string& action, const Json& update) {
    if (action == "add-schema") table["schemas"].push_back(update["schema"]);
    if (action == "set-current-schema") table["current-schema-id"] = table["schemas"].size() - 1;
    if (action == "set-properties") table["properties"].update(update["updates"]);
    if (action == "set-snapshot-ref") table["current-snapshot-id"] = update["snapshot-id"];
    if (action == "remove-snapshots")
      std::erase_if(table["snapshots"].get_ref<Json::array_t&>(),
                    [&](const Json& one) { return one["snapshot-id"] == update["snapshot-ids"][0]; });
    if (action != "add-snapshot") return;
    table["snapshots"].push_back(update["snapshot"]);
    table["last-sequence-number"] = update["snapshot"]["sequence-number"];
  }

  archive::ObjectStore& store_;
  std::string registered_;
};

class PublishedTable : public TableTest {
 protected:
  PublishedTable() {
    options_.outside = &catalog_;
    create(Kind::kRecords);
    upload_values({"a"});
    must_settle();
  }

  void expect_current() const {
    const Json own = content().metadata;
    for (const char* member : {"table-uuid", "current-snapshot-id", "snapshots"})
      EXPECT_EQ(catalog_.table[member], own[member]) << member;
  }
  bool has_files_of_published() const {
    const std::string list = catalog_.table["snapshots"].back()["manifest-list"].get<std::string>();
    return store_.memory.objects().contains(list.substr(list.find("tables/")));
  }

  MemoryCatalog catalog_{store_};
};

TEST_F(PublishedTable, FollowsCommitsAndExpiry) {
  for (int hour = 0; hour < 4; ++hour) {
    upload_values({"b"});
    must_settle(kHourMs);
    expect_current();
  }
  EXPECT_THAT(catalog_.table["metadata-log"], IsEmpty());
}

TEST_F(PublishedTable, WhileTheCatalogIsDown_GetsRows_AndKeepsThePublishedFiles) {
  catalog_.is_down = true;
  for (int hour = 0; hour < 5; ++hour) {
    upload_values({"b"});
    EXPECT_THAT(settle(kHourMs).error().message, HasSubstr("not published"));
    EXPECT_TRUE(has_files_of_published());
  }
  EXPECT_EQ(content().rows.size(), 6);
  catalog_.is_down = false;
  must_settle();
  expect_current();
}

TEST_F(PublishedTable, AfterAnotherProgramsCommit_WaitsUntilItIsDroppedThere) {
  catalog_.table["snapshots"].push_back({{"snapshot-id", 7}, {"manifest-list", "store://snap-7-1-x.avro"}});
  const Json changed = catalog_.table;
  upload_values({"b"});
  EXPECT_THAT(settle().error().message, HasSubstr("another program has committed"));
  EXPECT_EQ(catalog_.table, changed);
  catalog_.table = nullptr;
  must_settle();
  expect_current();
}

TEST_F(PublishedTable, LeavesAnotherTableOfItsNameAlone) {
  catalog_.table["location"] = "store://tables/other/t/1";
  upload_values({"b"});
  EXPECT_THAT(settle().error().message, HasSubstr("another table of this name"));
  demand_.kind.reset();
  ASSERT_TRUE(drop_table(place_));
  must_settle();
  EXPECT_FALSE(catalog_.table.is_null());
}

TEST_F(PublishedTable, IsReplacedByItsSuccessor_AndRemovedByADrop) {
  demand_.kind = Kind::kLatest;
  must_settle();
  expect_current();
  demand_.kind.reset();
  ASSERT_TRUE(drop_table(place_));
  catalog_.is_down = true;
  EXPECT_FALSE(settle());
  EXPECT_THAT(keys_with(".parquet"), IsEmpty());
  EXPECT_THAT(list_tables(store_, "c", Dropped::kOmitted).value(), IsEmpty());
  catalog_.is_down = false;
  writer_ = new_writer();
  must_settle();
  EXPECT_TRUE(catalog_.table.is_null());
  EXPECT_EQ(keys_with("tables/").size(), 1);
}

TEST_F(PublishedTable, WithGarbledResponses_LosesNoRow) {
  Random random(1);
  const Json odd[] = {nullptr, 7, -1.5, "x", Json::array({1}), Json::object()};
  catalog_.garble = [&](const std::string& text) {
    Json whole = Json::parse(text), *at = &whole;
    while (at->is_structured() && !at->empty() && !random.one_in(5))
      at = &*std::next(at->begin(), static_cast<ptrdiff_t>(random.below(at->size())));
    *at = odd[random.below(std::size(odd))];
    return whole.dump();
  };
  for (int round = 0; round < 150; ++round) {
    upload_values({"b"});
    std::ignore = settle(kHourMs / 10);
  }
  EXPECT_EQ(content().rows.size(), 151);
}

}  // namespace
}  // namespace tributary::table::test
