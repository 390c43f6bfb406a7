// Decides whether a source's log was truncated, if its reported end is below what was read. A broker that is
// cut off from its own cluster believes that it leads a partition until its session expires, and so may
// others that the link asks. So a report counts only if it is repeated often enough. Runs on the partition's
// shard.
#pragma once

namespace tributary::link {

class TruncationDetector {
 public:
  // The source backs off after each report. All of them together take longer than a session
  // (broker.session.timeout.ms).
  static constexpr int kAnswers = 40;

  // To be called for each response that has the log's end. Returns whether the log was truncated.
  bool is_cut(bool ends_below_what_was_read) {
    said_ = ends_below_what_was_read ? said_ + 1 : 0;
    return said_ >= kAnswers;
  }
  // The next question must be for the log's end, because a fetch session leaves out what has not changed.
  bool is_suspected() const { return said_ > 0; }

 private:
  int said_ = 0;  // consecutive reports
};

}  // namespace tributary::link
