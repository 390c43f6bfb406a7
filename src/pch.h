// Precompiled for every room: what nearly all files use and is slow to read.
#pragma once
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <cstring>
#include <deque>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <nlohmann/json.hpp>
#include <optional>
#include <random>
#include <ranges>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <thread>
#include <tl/expected.hpp>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <variant>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/result.h"
#include "tributary/base/uuid.h"

// Each file that formats would compile all of fmt's formatter again: src/base/format.cc has the one that they
// share. Later versions of fmt do that themselves.
#if FMT_VERSION < 100000
extern template void fmt::detail::vformat_to<char>(fmt::detail::buffer<char>&, fmt::string_view,
                                                   fmt::basic_format_args<FMT_BUFFER_CONTEXT(char)>,
                                                   fmt::detail::locale_ref);
#endif

namespace tributary {

// Makes the compiler instantiate here, once, what nearly every file with JSON would instantiate again.
template <typename Json>
void instantiate_json(Json& json) {
  json = {{"text", std::string()}, {"view", std::string_view()}, {"number", int64_t{}}, {"flag", true}};
  json["list"] = Json::array();
  json["list"].push_back({{"copy", json}});
}
inline void instantiate(nlohmann::json& json, nlohmann::ordered_json& ordered, Result<void>& result,
                        Result<std::string>& text) {
  instantiate_json(json);
  instantiate_json(ordered);
  result = Result<void>();
  text = Result<std::string>(text);
}

}  // namespace tributary
