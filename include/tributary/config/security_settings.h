// The TLS and SASL settings of one party: a listener, a link's credentials, the admin port or the operator's
// tool. All of them use Kafka's keys, such as ssl.keystore.location, and differ only in the prefix.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/config/values.h"

namespace tributary::config {

class SecuritySettings {
 public:
  SecuritySettings() = default;
  // For each key, the first prefix with which it is set in `values` counts.
  SecuritySettings(const Values& values, std::vector<std::string> prefixes);
  // listener.name.L.M.KEY, then listener.name.L.KEY, then KEY.
  static SecuritySettings of_listener(const Values& values, std::string_view listener,
                                      std::string_view mechanism = {});

  // Returns the value, or else the default of the broker setting with that name, if there is one.
  std::optional<std::string> find(std::string_view key) const;
  std::string get(std::string_view key) const { return find(key).value_or(""); }
  std::vector<std::string> get_list(std::string_view key) const;
  bool is_set(std::string_view key) const { return entries_.contains(key); }
  // Returns the name for a message: as it was written, or else with the first prefix.
  std::string name_of(std::string_view key) const;
  void set(std::string_view key, std::string value);

  struct Entry {
    std::string name;
    std::string value;
    bool operator==(const Entry&) const = default;
  };
  const std::map<std::string, Entry, std::less<>>& entries() const { return entries_; }  // by key
  bool operator==(const SecuritySettings&) const = default;

 private:
  std::string first_prefix_;
  std::map<std::string, Entry, std::less<>> entries_;
};

}  // namespace tributary::config
