// Opens a store from settings, as a broker does.
#pragma once
#include <gtest/gtest.h>

#include "tributary/config/load.h"
#include "tributary/stores/archive_store.h"

namespace tributary::stores {

// The settings are given without "tributary.archive.".
inline config::LoadResult load_settings(std::vector<std::string> settings) {
  for (std::string& setting : settings) setting.insert(0, "tributary.archive.");
  return config::load({{}, {}, std::move(settings)}, config::real_surroundings());
}

inline std::unique_ptr<archive::ObjectStore> opened(const std::vector<std::string>& settings,
                                                    const cloud::Surroundings& surroundings) {
  static const std::atomic<bool> kNeverCancelled = false;
  const config::LoadResult loaded = load_settings(settings);
  EXPECT_EQ(config::describe(loaded.errors), "");
  return open_archive(loaded.values, surroundings, kNeverCancelled);
}

template <typename T>
std::string error_of(const Result<T>& result) {
  return result ? "" : result.error().message;
}

inline std::string text_of(const Result<std::vector<uint8_t>>& content) {
  return content ? std::string(as_text(*content)) : "error: " + content.error().message;
}

// Returns all keys and prefixes in order, or the error.
inline std::vector<std::string> listed(archive::ObjectStore& store, const archive::ListRequest& request) {
  std::vector<std::string> names;
  const Status done = archive::list_all(store, request, [&](const archive::Listing& part) {
    std::vector<std::string> keys;
    keys.reserve(part.objects.size());
    for (const auto& object : part.objects) keys.push_back(object.key);
    std::ranges::merge(keys, part.prefixes, std::back_inserter(names));
  });
  return done ? names : std::vector{done.error().message};
}

}  // namespace tributary::stores
