// The view of __transaction_state: the newest record of every transactional id. See coordinator/view.h.
#pragma once
#include "tributary/coordinator/view.h"
#include "tributary/txn/metadata.h"

namespace tributary::txn {

struct Summary {
  std::string id;
  Metadata metadata;
};

class View final : public coordinator::View {
 public:
  using coordinator::View::View;
  static Result<std::unique_ptr<View>> open(const std::string& directory, const Options& options);

  std::unique_ptr<Changes> begin(int32_t partition) override;
  Result<std::vector<std::string>> active_ids(int32_t partition) override;
  Result<Metadata> load(int32_t partition, std::string_view id);
  // Visits the ids that are greater than `after`, in order. `visit` returns false to stop.
  Status for_each(int32_t partition, const std::optional<std::string>& after,
                  const std::function<bool(const Summary&)>& visit);
};

}  // namespace tributary::txn
