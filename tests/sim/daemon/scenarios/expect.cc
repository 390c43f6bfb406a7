#include "scenarios/expect.h"

namespace tributary::sim::daemon {
namespace {

constexpr Nanos kLookPause = 200 * kMillisecond;
int waits_under_way = 0;

}  // namespace

void unmet(const std::string& text) {
  if (waits_under_way > 0) throw std::runtime_error(text);
  end_with("unmet", text);
}

void wait_until(const char* what, Nanos patience, const std::function<bool()>& holds) {
  std::string last;
  for (const Nanos end = os::after(patience); os::now() <= end; os::sleep(kLookPause)) {
    bool is_met = false;
    ++waits_under_way;
    try {
      is_met = holds();
    } catch (const std::runtime_error& error) {
      last = fmt::format(" (last: {})", error.what());
    }
    --waits_under_way;
    if (is_met) return;
  }
  unmet(fmt::format("not within {} s: {}{}", patience / kSecond, what, last));
}

void watch(const char* what, Nanos time, const std::function<bool()>& holds) {
  for (const Nanos end = os::after(time); os::now() < end; os::sleep(kLookPause)) {
    if (!holds()) unmet(fmt::format("not any more: {}", what));
  }
}

size_t count_of(std::string_view text, std::string_view part) {
  size_t count = 0;
  for (size_t at = text.find(part); at != text.npos; at = text.find(part, at + part.size())) ++count;
  return count;
}

Words lines_of(std::string_view text) {
  Words lines;
  while (!text.empty()) {
    lines.emplace_back(text.substr(0, text.find('\n')));
    text.remove_prefix(std::min(lines.back().size() + 1, text.size()));
  }
  return lines;
}

bool says(const Outcome& done, int code, const Words& texts) {
  if (done.code != code ||
      !std::ranges::all_of(texts, [&](const std::string& text) { return has(done.errors, text); }))
    unmet(fmt::format("expected exit code {} and {}, got {}: {}", code, texts, done.code, done.errors));
  return true;
}

}  // namespace tributary::sim::daemon
