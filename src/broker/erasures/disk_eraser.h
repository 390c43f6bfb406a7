// Searches all that this broker's disks have of a topic name, and erases what a selector takes. It goes by
// the files and not by the open logs, so it also finds what is about to be deleted. Calls block; any thread.
#pragma once
#include "erasures/errands.h"

namespace tributary::broker {

class DiskEraser {
 public:
  explicit DiskEraser(ErasureService& service) : service_(service) {}

  // If the selector has no ends, a log is searched up to its own end.
  Result<reports::ErasureSurvey> search(const reports::ErasureSelector& selector, const GoesOn& goes_on);
  // It returns when the uploads and exports have ended that were running when it began.
  Result<reports::ErasureSurvey> erase(const reports::ErasureSelector& selector, const GoesOn& goes_on);

 private:
  ErasureService& service_;
  Mutex erasing_;  // one erasure at a time
};

}  // namespace tributary::broker
