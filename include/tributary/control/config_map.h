// The dynamic settings of one resource. Those of the default broker include a record for each mirrored topic,
// so a copy, a change and a comparison of two revisions must not cost time for each setting.
#pragma once
#include <initializer_list>
#include <string>
#include <string_view>

#include "tributary/control/persistent_map.h"

namespace tributary::control {

// It is read like a std::map, but a change invalidates all iterators and references.
class ConfigMap {
  using Entries = PersistentMap<std::string, std::string>;

 public:
  using value_type = Entries::Entry;
  using const_iterator = Entries::Iterator;

  ConfigMap() = default;
  ConfigMap(std::initializer_list<value_type> settings) {
    for (const auto& [name, value] : settings) set(name, value);
  }

  bool empty() const { return entries_.empty(); }
  size_t size() const { return entries_.size(); }
  const_iterator begin() const { return entries_.begin(); }
  const_iterator end() const { return entries_.end(); }
  const_iterator lower_bound(std::string_view name) const { return entries_.lower_bound(name); }
  const_iterator find(std::string_view name) const {
    const const_iterator next = lower_bound(name);
    return next != end() && next->first == name ? next : end();
  }
  // Returns null if the setting is missing.
  const std::string* value_of(std::string_view name) const { return entries_.find(name); }
  bool contains(std::string_view name) const { return value_of(name) != nullptr; }
  const std::string& at(std::string_view name) const {
    const std::string* value = value_of(name);
    TRIBUTARY_ASSERT(value != nullptr, "{} is not set", name);
    return *value;
  }

  void set(std::string_view name, std::string_view value) {
    entries_.set(std::string(name), std::string(value));
  }
  void erase(std::string_view name) { entries_.erase(name); }

  // Calls `visit(name, value before, value after)` in the order of the names. Null stands for a map without
  // settings, and for a missing value.
  template <typename Visit>
  static void for_each_change(const ConfigMap* before, const ConfigMap* after, Visit visit) {
    const Entries none;
    Entries::for_each_difference(
        before != nullptr ? before->entries_ : none, after != nullptr ? after->entries_ : none,
        [&](const value_type* was, const value_type* is) {
          visit((was != nullptr ? was : is)->first, was != nullptr ? &was->second : nullptr,
                is != nullptr ? &is->second : nullptr);
        });
  }
  // Returns whether a setting has changed for whose name `is_meant` is true.
  template <typename Predicate>
  static bool has_changed(const ConfigMap* before, const ConfigMap* after, Predicate is_meant) {
    bool found = false;
    for_each_change(before, after,
                    [&](const std::string& name, auto&&...) { found = found || is_meant(name); });
    return found;
  }

  bool operator==(const ConfigMap& other) const {
    return size() == other.size() && !has_changed(this, &other, [](const std::string&) { return true; });
  }

 private:
  Entries entries_;
};

}  // namespace tributary::control
