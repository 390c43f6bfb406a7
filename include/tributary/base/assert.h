// TRIBUTARY_ASSERT(condition, "what {} means", value) checks an invariant that only a defect in this program
// can break; invalid input returns a Result instead. Release builds check it too: the process prints place,
// condition and text to stderr and aborts, because continuing could damage the log.
#pragma once
#include <fmt/format.h>

#include <string_view>

namespace tributary {

[[noreturn]] void assertion_failed(const char* file, int line, const char* condition, std::string_view text);

}  // namespace tributary

#define TRIBUTARY_ASSERT(condition, ...)                                                            \
  do {                                                                                              \
    if (!(condition)) [[unlikely]]                                                                  \
      ::tributary::assertion_failed(__FILE__, __LINE__, #condition, ::fmt::format("" __VA_ARGS__)); \
  } while (false)
