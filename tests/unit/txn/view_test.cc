#include "tributary/txn/view.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "tributary/base/random.h"

namespace tributary::txn {
namespace {

class TxnView : public testing::Test {
 protected:
  using Ids = std::map<std::string, Metadata>;

  void SetUp() override {
    ASSERT_NE(::mkdtemp(directory.data()), nullptr);
    reopen();
  }
  void TearDown() override {
    view.reset();
    std::filesystem::remove_all(directory);
  }
  void reopen() {
    view.reset();
    view = View::open(directory + "/view", {}).value();
  }

  static void add(View::Changes& changes, std::string_view id, const Metadata& metadata) {
    const auto [key, value] = to_record(id, metadata, 2);
    ASSERT_TRUE(changes.add(coordinator::LogRecord{0, key, value}));
  }

  // Lists them in pages of one id.
  void expect(int32_t partition, const Ids& ids) {
    std::vector<std::string> unfinished;
    std::optional<std::string> after;
    const auto take_one = [&](const Summary& one) {
      after = one.id;
      return false;
    };
    for (const auto& [id, metadata] : ids) {
      ASSERT_EQ(view->load(partition, id).value(), metadata);
      if (metadata.is_unfinished()) unfinished.push_back(id);
      if (!metadata.exists()) continue;
      ASSERT_TRUE(view->for_each(partition, after, take_one));
      ASSERT_EQ(after, id);
    }
    const std::optional<std::string> last = after;
    ASSERT_TRUE(view->for_each(partition, last, take_one));
    ASSERT_EQ(after, last);
    ASSERT_EQ(view->active_ids(partition).value(), unfinished);
  }

  std::string directory = std::filesystem::temp_directory_path() / "txn-view-XXXXXX";
  std::unique_ptr<View> view;
};

TEST_F(TxnView, HasTheNewestRecordOfEachId) {
  const std::array<std::string, 5> names{"a", std::string("a\0", 2), "ab", "\xff\xff", std::string(1, '\0')};
  Random random(1);
  std::map<int32_t, Ids> model;
  for (int64_t round = 0; round < 300 && !HasFailure(); ++round) {
    const auto partition = static_cast<int32_t>(random.below(2));
    const auto changes = view->begin(partition);
    while (!random.one_in(4)) {
      const std::string& id = names[random.below(names.size())];
      const Metadata next{.producer = {ProducerId{round}, 0}, .state = static_cast<State>(random.below(6))};
      add(*changes, id, model[partition][id] = random.one_in(4) ? Metadata{} : next);
    }
    ASSERT_TRUE(view->apply(*changes, {round, LeaderEpoch{0}, {}}));
    for (const auto& [index, ids] : model) expect(index, ids);
  }
  ASSERT_TRUE(view->flush());
  reopen();
  ASSERT_TRUE(view->drop(0));
  expect(0, {});
  expect(1, model[1]);
}

TEST_F(TxnView, MalformedRecord_LeavesTheOneBeforeIt) {
  const Metadata open{.producer = {ProducerId{1}, 0}, .state = State::kOngoing};
  const auto changes = view->begin(0);
  add(*changes, "a", open);
  const coordinator::Record record = to_record("a", open, 2);
  EXPECT_FALSE(changes->add(coordinator::LogRecord{1, record.key, ByteView{}}));
  ASSERT_TRUE(view->apply(*changes, {1, LeaderEpoch{0}, {}}));
  expect(0, {{"a", open}});
}

}  // namespace
}  // namespace tributary::txn
