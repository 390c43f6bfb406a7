// Decides which configs of a source's groups are copied. A value follows the source unless it was set here,
// by an operator or by another link. So two sources that disagree do not overwrite each other.
#pragma once
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tributary/control/image.h"

namespace tributary::link {

class GroupConfigs {
 public:
  struct Change {
    std::string group, name;
    std::optional<std::string> value;  // null: it is deleted
    bool operator==(const Change&) const = default;
  };

  // Adds what has to change here. Returns the name of a config that keeps another value; empty if none does.
  std::string follow(const std::string& group, const control::ConfigMap& there,
                     const control::ConfigMap& here, std::vector<Change>& changes);
  // Those that have copied values.
  std::set<std::string> groups() const;

 private:
  struct Copied {
    std::optional<std::string> seen,
        sent;  // the last value that both clusters had, and the last one set here
  };
  std::map<std::string, std::map<std::string, Copied>> copied_;  // by group and name
};

}  // namespace tributary::link
