#include "tributary/storage/log_loss.h"

#include <fmt/format.h>

#include "fs/checkpoint_text.h"
#include "fs/segment_name.h"
#include "log/log_impl.h"
#include "tributary/base/parse_number.h"

namespace tributary::storage {

std::string describe(const LogLoss& loss) {
  if (loss.kind == LogLoss::Kind::kDisk) return "its disk was replaced";
  if (loss.kind == LogLoss::Kind::kCopy) return "it is a copy, and may be missing records";
  if (loss.to <= loss.from) return "records are missing";
  return fmt::format("offsets {} to {} are missing", loss.from, loss.to - 1);
}

std::string encode_loss(const LogLoss& loss) {
  return checkpoint_head(1) +
         fmt::format("{} {} {} {}\n", static_cast<int>(loss.kind), loss.from, loss.to, loss.committed);
}

std::optional<LogLoss> decode_loss(std::string_view text) {
  const auto lines = parse_checkpoint(text);
  if (!lines || lines->size() != 1) return std::nullopt;
  std::vector<Offset> numbers;
  for (const std::string_view word : split_words(lines->front(), 4)) {
    const auto number = parse_number<Offset>(word);
    if (!number || *number < 0) return std::nullopt;
    numbers.push_back(*number);
  }
  const bool is_kind = !numbers.empty() && numbers[0] >= static_cast<Offset>(LogLoss::Kind::kEnd) &&
                       numbers[0] <= static_cast<Offset>(LogLoss::Kind::kCopy);
  if (!is_kind) return std::nullopt;
  return LogLoss{static_cast<LogLoss::Kind>(numbers[0]), numbers[1], numbers[2], numbers[3]};
}

// If the disk is full, the finding lasts until the process ends. The file system reports other errors.
void Log::Impl::set_loss(const std::optional<LogLoss>& found) {
  if (std::exchange(loss, found) == found) return;
  if (found && found->is_gap()) cancel_cleaning();
  const std::string path = join_path(*directory, kLossFile);
  (void)(found ? write_file_atomically(fs, path, encode_loss(*found)) : remove_file(path));
}

// A log that has no records from `offset` on only ends too early, if its gap was there.
void Log::Impl::forget_gap_from(Offset offset) {
  if (loss && loss->is_gap() && offset <= loss->from) set_loss(loss->without_gap());
}

}  // namespace tributary::storage
