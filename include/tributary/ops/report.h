// What an operation says beside its result: the parts that failed, and notes for a person. Only one thread
// may use it.
#pragma once
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/ops/rights.h"
#include "tributary/wire/error_code.h"

namespace tributary::ops {

struct Remark {
  bool is_failure = false;  // else a note
  std::string text;
  wire::ErrorCode code = wire::ErrorCode::kNone;  // if a broker has answered with one
  bool is_warning = false;                        // only a note can be one
};

class Report {
 public:
  using Listener = std::function<void(std::string_view line)>;

  // The listener gets each failure and note at once, and the report no longer keeps them.
  void pass_to(Listener listener) { listener_ = std::move(listener); }

  // Reports a part that failed as "what: NAME: message". The other parts go on.
  void failure(std::string_view what, wire::ErrorCode code, std::string_view message = {});
  void failure(std::string_view what, std::string_view message);
  void note(std::string_view text);
  // A note that is best read after the result. A listener gets it only with pass_footnotes().
  void footnote(std::string text);
  // Like note() and footnote(), for a loss, a risk or a required next step that applies to this very case.
  // The console shows these at once, and folds the other notes away.
  void warn(std::string_view text);
  void warn_last(std::string text);
  // Makes footnotes of all failures and notes from now on, until pass_footnotes().
  void begin_footnotes() { in_footnotes_ = true; }
  void pass_footnotes();
  // For an operation that this error has stopped, and that returns what it had done by then. It counts as a
  // failure, but a listener does not get it.
  void end_early(Error error);
  // Sets the line that says how much was done, in case the run does not do everything.
  void close_with(std::string summary) { summary_ = std::move(summary); }
  // Notes that the error which ends the operation is one that --force overrides.
  void offer_force() { needs_force_ = true; }
  // Notes that the change of which this is a dry run would delete records, or may.
  void expect_loss() { loses_records_ = true; }

  bool loses_records() const { return loses_records_; }
  bool needs_force() const { return needs_force_; }
  bool failed() const { return failed_; }
  const std::optional<Error>& early_end() const { return early_end_; }
  const std::vector<Remark>& remarks() const { return remarks_; }
  const std::string& summary() const { return summary_; }
  const MissingRights& missing_rights() const { return missing_rights_; }

 private:
  void add_failure(std::string_view what, std::string_view message, wire::ErrorCode code);
  void say(Remark remark);

  Listener listener_;
  bool failed_ = false, in_footnotes_ = false, needs_force_ = false, loses_records_ = false;
  std::vector<Remark> remarks_;
  std::vector<std::string> footnotes_;
  std::optional<Error> early_end_;
  std::string summary_;
  MissingRights missing_rights_;
};

}  // namespace tributary::ops
