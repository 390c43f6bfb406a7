#include <fmt/format.h>
#include <gmock/gmock.h>

#include "tributary/wire/letter_headers.h"

namespace tributary::wire {
namespace {

TEST(Letters, RepeatedFailures_NameEachEarlierTopicOnce) {
  std::vector<Header> headers{{"own", as_bytes("kept")}};
  for (const std::string_view topic : {"orders", "orders", "retry", "orders", "retry", "last"}) {
    remove_last_failure(headers, "__dlq.errors.", topic);
    headers.push_back({"__dlq.errors.topic", as_bytes(topic)});
  }
  std::vector<std::string> texts;
  texts.reserve(headers.size());
  for (const Header& one : headers)
    texts.push_back(fmt::format("{}={}", one.key, as_text(one.value.value())));
  EXPECT_THAT(texts,
              testing::ElementsAre("own=kept", "__tributary.errors.earlier.topic=orders",
                                   "__tributary.errors.earlier.topic=retry", "__dlq.errors.topic=last"));
}

}  // namespace
}  // namespace tributary::wire
