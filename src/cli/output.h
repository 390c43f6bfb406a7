// Prints the results of a verb: data to stdout as tables or JSON, messages to stderr. Nothing else may write
// to stdout. Only one thread may use it.
#pragma once
#include <string_view>

#include "rights.h"
#include "table.h"
#include "tributary/base/json.h"
#include "tributary/base/result.h"
#include "tributary/wire/error_code.h"

namespace tributary::cli {

using Json = nlohmann::ordered_json;

// These are the exit codes of the process.
inline constexpr int kExitOk = 0;
inline constexpr int kExitFailed = 1;       // a request failed, or a part of it
inline constexpr int kExitUsage = 2;        // the command line is wrong
inline constexpr int kExitUnreachable = 3;  // no broker could be reached
inline constexpr int kExitSignal = 128;     // plus the number of the signal that ended the run

int exit_code_of(const Error& error);

class Output {
 public:
  enum class Form { kTable, kJson };

  void set_form(Form form) { form_ = form; }
  bool json() const { return form_ == Form::kJson; }

  void print(std::string_view text);
  void print(const Table& table) { print(table.to_string()); }
  void print_json(const Json& json);
  // Prints the table or the JSON, whichever was asked for. A table without rows is left out.
  void show(const Table& table, const Json& json);
  // Prints a heading, with an empty line before it unless it is the first.
  void section(std::string_view title);

  // Reports a part that failed as "what: NAME: message" on stderr. The process will not end with 0.
  void failure(std::string_view what, wire::ErrorCode code, std::string_view message = {});
  void failure(std::string_view what, std::string_view message);
  // Prints a remark on stderr.
  void note(std::string_view text);
  // Sets the last line on stderr, which says how much was done if the run did not do everything.
  void close_with(std::string summary) { summary_ = std::move(summary); }
  const std::string& summary() const { return summary_; }

  bool failed() const { return failed_; }
  const MissingRights& missing_rights() const { return missing_rights_; }
  // Returns false once stdout cannot be written, for example because the reader of a pipe has left.
  bool writable() const { return writable_; }
  void flush();

 private:
  Form form_ = Form::kTable;
  bool failed_ = false;
  bool writable_ = true;
  bool in_sections_ = false;
  std::string summary_;
  MissingRights missing_rights_;
};

// Returns the name of the error, or null if there is none.
Json error_json(wire::ErrorCode code);
// Appends {"error": NAME or null, "message": text or null}.
void put_error(Json& json, wire::ErrorCode code, std::string_view message);

}  // namespace tributary::cli
