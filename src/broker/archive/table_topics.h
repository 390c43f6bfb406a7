// The topics whose config tributary.table asks for a table.
#pragma once
#include <chrono>

#include "tributary/control/image.h"
#include "tributary/table/metadata.h"

namespace tributary::broker {

// Their records are uploaded at least so often, and then exported at least so often.
inline constexpr std::chrono::milliseconds kLongestTableInterval{30'000};

class TableTopics {
 public:
  // `before` is null at first. Returns whether there is a change.
  bool follow(const control::ImagePtr& before, const control::Image& now);

  const std::map<std::string, table::Kind>& all() const { return kinds_; }
  std::optional<table::Kind> kind_of(const std::string& topic) const {
    const auto found = kinds_.find(topic);
    return found == kinds_.end() ? std::nullopt : std::optional(found->second);
  }

 private:
  std::map<std::string, table::Kind> kinds_;
};

}  // namespace tributary::broker
