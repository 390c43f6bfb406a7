// Visits every copy of one topic in this cluster: first the disks of all brokers, and then the object store,
// which gets its records from them. Calls block.
#pragma once
#include "erasures/errands.h"
#include "tributary/erasure/stored_copies.h"

namespace tributary::broker {

class ClusterSurvey {
 public:
  // `topics` are all that the erasure has in this cluster.
  ClusterSurvey(ErasureService& service, const reports::Erasure& erasure, std::vector<std::string> topics,
                GoesOn goes_on)
      : service_(service), erasure_(erasure), topics_(std::move(topics)), goes_on_(std::move(goes_on)) {}

  // Changes no record. Gives the selector the topic's ID, its present ends, and the keys to erase.
  Result<reports::ErasureSurvey> search(reports::ErasureSelector& selector);
  // If no place is pending afterwards, none had a matching record when this round began.
  Result<reports::ErasureSurvey> erase(const reports::ErasureSelector& selector,
                                       erasure::CleanObjects& clean);

 private:
  Result<reports::ErasureSurvey> search_once(reports::ErasureSelector& selector);
  Result<reports::ErasureSurvey> ask_disks(std::string_view ask, const reports::ErasureSelector& selector);
  Status visit_store(const reports::ErasureSelector& selector, bool erases, erasure::CleanObjects& clean,
                     reports::ErasureSurvey& survey);

  ErasureService& service_;
  const reports::Erasure& erasure_;
  const std::vector<std::string> topics_;
  const GoesOn goes_on_;
};

}  // namespace tributary::broker
