// Prints the results of a verb: to stdout, as tables or JSON. Nothing else may write
// to stdout. Only one thread may use it.
#pragma once
#include <string_view>

#include "common/table.h"
#include "tributary/base/result.h"
#include "tributary/ops/json.h"

namespace tributary::cli {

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
  void print_json(const ops::Json& json);
  // Prints the table or the JSON, whichever was asked for. A table without rows is left out.
  void show(const Table& table, const ops::Json& json);
  // Prints a heading, with an empty line before it unless it is the first.
  void section(std::string_view title);

  // For records without an end: a reader that leaves has read enough, and that is no failure.
  void make_stream() { is_stream_ = true; }
  // Is not 0 if a part of the result could not be written.
  int exit_code() const;
  // Returns false once stdout cannot be written, for example because the reader of a pipe has left.
  bool writable() const { return error_ == 0; }
  void flush();

 private:
  Form form_ = Form::kTable;
  int error_ = 0;  // of the first write that has failed
  bool is_stream_ = false;
  bool in_sections_ = false;
};

}  // namespace tributary::cli
