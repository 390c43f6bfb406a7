// What a scenario expects. An unmet expectation ends the run, except in a condition that is waited for.
#pragma once
#include "world/cluster.h"

namespace tributary::sim::daemon {

inline constexpr Nanos kPatience = kMinute;

[[noreturn]] void unmet(const std::string& text);
void wait_until(const char* what, Nanos patience, const std::function<bool()>& holds);
void watch(const char* what, Nanos time, const std::function<bool()>& holds);

#define SCENARIO_TEXT(word) #word
#define SCENARIO_PLACE(line) __FILE_NAME__ ":" SCENARIO_TEXT(line) ": "
#define EXPECT(...) ((__VA_ARGS__) ? static_cast<void>(0) : unmet(SCENARIO_PLACE(__LINE__) #__VA_ARGS__))
#define WITHIN(time, ...) \
  wait_until(SCENARIO_PLACE(__LINE__) #__VA_ARGS__, time, [&] { return static_cast<bool>((__VA_ARGS__)); })
#define EVENTUALLY(...) WITHIN(kPatience, __VA_ARGS__)
#define THROUGHOUT(time, ...) \
  watch(SCENARIO_PLACE(__LINE__) #__VA_ARGS__, time, [&] { return static_cast<bool>(__VA_ARGS__); })

inline bool has(std::string_view text, std::string_view part) { return text.find(part) != text.npos; }
size_t count_of(std::string_view text, std::string_view part);
Words lines_of(std::string_view text);
// The command has ended with this code, and has written all these to standard error. Never returns false.
bool says(const Outcome& done, int code, const Words& texts = {});

template <typename Value>
bool is_in(const Value& value, const std::vector<Value>& list) {
  return std::ranges::find(list, value) != list.end();
}
template <typename Value>
std::vector<Value> sorted(std::vector<Value> list) {
  std::ranges::sort(list);
  return list;
}
inline std::set<std::string> set_of(const Words& words) { return {words.begin(), words.end()}; }

}  // namespace tributary::sim::daemon
