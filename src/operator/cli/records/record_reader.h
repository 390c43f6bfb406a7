// Reads records from a stream by a format. Without lengths (%K, %V, %T) the input is text, cut at the
// format's last literal, and each piece must match the rest. A format of several fields that ends with none
// is for one record a line, one of a single field for the whole input. With lengths the input is read field
// by field, so that keys and values may hold any byte. A record longer than the limit is an error. One
// thread.
#pragma once
#include <map>
#include <memory>
#include <optional>
#include <streambuf>
#include <string>

#include "records/format.h"
#include "records/text_stream.h"

namespace tributary::cli {

struct InputRecord {
  uint64_t number = 0;  // counts from 1
  std::optional<std::string> topic;
  std::optional<int32_t> partition;
  std::optional<TimestampMs> timestamp;
  std::optional<std::string> key;
  std::optional<std::string> value;
  bool is_tombstone = false;  // otherwise a missing value is empty
  Headers headers;
};

class RecordReader {
 public:
  // A format that cannot be read back unambiguously is an error.
  static Result<RecordReader> open(Format format, std::streambuf& in, size_t max_bytes);
  // Reads the lines that print_json_record() writes.
  static RecordReader open_json(std::streambuf& in, size_t max_bytes);

  // Returns the next record, or nothing at the end of the input. After an error nothing more can be read.
  // Empty lines are skipped if the format has a separator.
  Result<std::optional<InputRecord>> next();

  // Returns what messages call a record: "line" if each record is a line, else "record".
  std::string_view unit() const { return lines_ ? "line" : "record"; }

 private:
  RecordReader(Format format, std::streambuf& in, size_t max_bytes)
      : format_(std::move(format)), in_(&in), max_bytes_(max_bytes) {}

  void read_as_text();
  Status end_of_input() const;
  Result<std::optional<InputRecord>> read_record();
  Result<InputRecord> parse_piece(std::string_view piece) const;
  Result<InputRecord> parse_json_line(std::string_view line);
  Result<InputRecord> read_fields();
  Result<std::string> read_exactly(size_t size);
  enum class EndOfInput { kRefused, kAllowed };
  // Reads up to the delimiter and removes it. If the delimiter is empty, it reads to the end of the input.
  Result<std::string> read_until(std::string_view delimiter, EndOfInput end);
  Status read_literal(std::string_view literal);
  tl::unexpected<Error> bad(std::string_view why) const;
  tl::unexpected<Error> too_long() const;

  Format format_;
  std::string terminator_;  // ends a record; if empty, the whole input is one
  bool by_lengths_ = false;
  bool lines_ = false;
  bool json_ = false;
  std::unique_ptr<TextStream> text_;
  std::streambuf* in_;
  size_t max_bytes_;
  std::map<std::pair<std::string, int32_t>, Offset> last_offsets_;  // in lines of JSON
  uint64_t number_ = 0;  // the number of the current record, from 1
};

}  // namespace tributary::cli
