// Reads this node's files as its next start would: the configuration, and the secrets and stores that it
// names. It reads files and may ask DNS, so it needs a thread that can wait.
#pragma once
#include <functional>
#include <set>

#include "health/peer_probes.h"
#include "health/start_place.h"
#include "tributary/config/load.h"

namespace tributary::broker {

struct NextStart {
  std::string fault = {};  // why the start would fail
  // The fault may not be real: the next start can have another program or other variables, or a gateway.
  bool is_unsure = false;
  // Null if there is a fault, or if nothing has changed since this process began.
  std::shared_ptr<const config::Values> values = {};
  PeerRoutes routes = {};
  bool has_login_from_variable = false;  // the next process may get another value for it
  size_t stamp = 0;                      // of the contents of all these files
};

class NextStartReader {
 public:
  using Load = std::function<config::LoadResult(const config::Surroundings&)>;

  struct Files {
    Load load;  // null: the node has none
    std::unique_ptr<storage::FileSystem> log_directories;
  };

  NextStartReader(Files files, const std::shared_ptr<const config::Values>& started);
  // Returns null if no file has changed since the last call, unless it `is_forced`. With `has_moved_on`, the
  // node no longer uses the stores of its start, so these count as changed.
  std::optional<NextStart> read(bool is_forced, bool has_moved_on);

 private:
  size_t stamp_of_files() const;
  NextStart judge(config::LoadResult loaded, const std::set<std::string>& missing_variables,
                  bool has_moved_on);

  const Load load_;
  const std::shared_ptr<const config::Values> started_;
  StartPlace place_;
  std::set<std::string> paths_;
  std::optional<size_t> first_stamp_;
  size_t stamp_ = 0;
};

}  // namespace tributary::broker
