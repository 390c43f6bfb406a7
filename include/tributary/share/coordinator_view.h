// The view of __share_group_state: for each key, its last snapshot with all later updates. It needs every
// record, in the order of the log. See coordinator/view.h.
#pragma once
#include "tributary/coordinator/view.h"
#include "tributary/share/coordinator_state.h"

namespace tributary::share {

using StoredStates = std::vector<std::pair<Key, StoredState>>;

class View final : public coordinator::View {
 public:
  using coordinator::View::View;
  static Result<std::unique_ptr<View>> open(const std::string& directory, const Options& options);

  std::unique_ptr<Changes> begin(int32_t partition) override;
  Result<StoredStates> load(int32_t partition);
};

}  // namespace tributary::share
