// Prints the records of `consume` in the format that its options choose. One thread.
#pragma once
#include <unistd.h>

#include "records/record_coding.h"

namespace tributary::cli {

class RecordOutput {
 public:
  RecordOutput(Session& session, const ConsumeOptions& options, Format format)
      : out_(session.out),
        format_(std::move(format)),
        json_(session.out.json() || options.format == "json"),
        count_(options.count) {
    if (options.decode.value_or(json_ || isatty(STDOUT_FILENO) == 1)) decoding_.emplace(session, !json_);
  }

  void print(RecordView& record) {
    if (decoding_) decoding_->decode(record);
    record.number = static_cast<uint64_t>(++printed_);
    line_.clear();
    json_ ? print_json_record(record, line_) : print_record(format_, record, line_);
    out_.print(line_);
  }

  int64_t printed() const { return printed_; }
  // Returns how many more records --num allows.
  int64_t left() const { return count_ < 0 ? INT64_MAX : count_ - printed_; }

 private:
  Output& out_;
  const Format format_;
  const bool json_;
  const int64_t count_;
  std::optional<RecordDecoding> decoding_;
  int64_t printed_ = 0;
  std::string line_;
};

}  // namespace tributary::cli
