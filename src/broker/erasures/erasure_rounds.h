// Carries out the stored erasures, on the one broker that coordinates them. Each gets rounds until one finds
// nothing anywhere. Any broker can take over, because a round relies on nothing that an earlier one has done.
#pragma once
#include "erasures/erasure_peers.h"
#include "tributary/erasure/stored_copies.h"

namespace tributary::broker {

// Gives the selectors to the brokers. Fails unless two of them have them, or the only one.
Status spread_selectors(ErasureService& service, std::vector<reports::ErasureSelector> selectors,
                        const GoesOn& goes_on);

class ErasureRounds {
 public:
  explicit ErasureRounds(ErasureService& service)
      : service_(service), job_(service.pool, [this] { take_turn(); }) {}

  // Any thread. `before` is null at first.
  void on_image(const control::Image* before, const control::Image& now);
  void wake() { job_.run_now(); }

 private:
  // What makes the next round of an erasure cheaper.
  struct Memory {
    int64_t revision = 0;  // of the selector, for which `clean` holds
    erasure::CleanObjects clean;
    std::map<std::string, Offset> goals;  // by copy: the end of its source, after the erasure there
    int64_t due_ns = 0;
    int idle_rounds = 0;
  };

  void take_turn();
  bool is_running(const reports::Erasure& erasure) const;
  Status advance(reports::Erasure& erasure, Memory& memory);
  Status run_round(reports::Erasure& erasure, Memory& memory, std::vector<reports::ErasurePlace>& places);
  Result<std::optional<reports::ErasureSelector>> recall(const reports::Erasure& erasure,
                                                         const GoesOn& goes_on);
  Status search_again(const reports::Erasure& erasure, reports::ErasureSelector& selector,
                      const GoesOn& goes_on);
  Result<std::vector<reports::ErasurePlace>> add_new_copies(
      const reports::Erasure& erasure, const reports::ErasureSelector& selector,
      const std::vector<reports::ErasedTopic>& elsewhere, const std::vector<std::string>& leftovers,
      const GoesOn& goes_on);
  Status extend(const control::Image& image, reports::Erasure part, reports::ErasureSelector selector,
                const GoesOn& goes_on);
  Status close(reports::Erasure& erasure);
  void tell_of_delays(const std::vector<reports::Erasure>& erasures, bool coordinates);

  ErasureService& service_;
  std::atomic<bool> has_other_brokers_{false};
  int64_t progress_ = 0;                    // of all erasures together
  std::map<std::string, Memory> memories_;  // by key; only the job uses them
  JobPool::Job job_;
};

}  // namespace tributary::broker
