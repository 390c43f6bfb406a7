// Keeps the notes on which topics have copies (erasure/copies.h) up to date.
#pragma once
#include "erasures/erasure_service.h"
#include "tributary/erasure/copies.h"

namespace tributary::broker {

class CopyNotes {
 public:
  explicit CopyNotes(ErasureService& service) : service_(service), job_(service.pool, [this] { run(); }) {}

  // Any thread.
  void on_image(const control::ImagePtr& before, const control::Image& now);
  void wake() { job_.run_now(); }
  // Notes the copies of the links that have just been deleted. Blocks.
  Status catch_up();

 private:
  // A short replay may be gone before the job runs.
  struct DeletedLinks {
    control::ImagePtr image;  // the last one that has them
    std::vector<link::LinkDefinition> links;
  };

  void run();
  std::vector<DeletedLinks> take_deleted();
  Status note_present();
  Status store(const std::map<std::string, erasure::Copy>& copies, const std::string& archive);

  ErasureService& service_;
  Mutex catching_up_, mutex_;
  std::vector<DeletedLinks> deleted_ GUARDED_BY(mutex_);
  std::map<std::string, erasure::Copy> unnoted_ GUARDED_BY(catching_up_);
  int64_t failures_ = 0;  // of the job, in a row
  JobPool::Job job_;
};

}  // namespace tributary::broker
