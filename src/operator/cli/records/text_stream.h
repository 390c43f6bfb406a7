// Converts text to UTF-8 as it is read. It drops a byte order mark, and converts UTF-16 that begins with one.
// Without a mark all bytes pass unchanged, because records may be binary.
#pragma once
#include <streambuf>
#include <string>

#include "tributary/base/text_input.h"

namespace tributary::cli {

class TextStream : public std::streambuf {
 public:
  // kConvertCrlf: CR LF becomes LF if the first line ends with it.
  enum class LineEnds { kKeep, kConvertCrlf };
  TextStream(std::streambuf& source, LineEnds line_ends)
      : source_(source), ends_(line_ends == LineEnds::kKeep ? Ends::kKept : Ends::kUnknown) {}

  // Returns an error if the text ended early.
  const Status& status() const { return status_; }

 protected:
  int_type underflow() override;

 private:
  enum class Ends { kKept, kUnknown, kConverted };

  void read_more();
  void convert_line_ends();

  std::streambuf& source_;
  TextDecoder decoder_;
  bool started_ = false;
  bool has_mark_ = false;
  bool ended_ = false;
  Ends ends_;
  bool held_return_ = false;  // the last piece ended with a CR, and the next byte tells what it means
  std::string text_;
  Status status_;
};

}  // namespace tributary::cli
