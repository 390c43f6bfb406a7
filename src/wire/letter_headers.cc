#include "tributary/wire/letter_headers.h"

#include <algorithm>

namespace tributary::wire {

void remove_last_failure(std::vector<Header>& headers, std::string_view prefix, std::string_view topic) {
  const auto last = std::ranges::find(headers, std::string(prefix) + "topic", &Header::key);
  const std::string_view earlier = last != headers.end() && last->value ? as_text(*last->value) : topic;
  std::erase_if(headers, [&](const Header& one) {
    const bool repeats = one.key == kEarlierTopicHeader && one.value && as_text(*one.value) == earlier;
    return one.key.starts_with(prefix) || repeats;
  });
  if (earlier != topic) headers.push_back({kEarlierTopicHeader, as_bytes(earlier)});
}

}  // namespace tributary::wire
