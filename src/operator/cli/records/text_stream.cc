#include "records/text_stream.h"

#include <algorithm>

namespace tributary::cli {

TextStream::int_type TextStream::underflow() {
  text_.clear();
  while (text_.empty() && !ended_) {
    read_more();
    convert_line_ends();
  }
  setg(text_.data(), text_.data(), text_.data() + text_.size());
  return text_.empty() ? traits_type::eof() : traits_type::to_int_type(text_[0]);
}

// Returns what the source has now, so that a line typed by hand is not held back.
void TextStream::read_more() {
  constexpr std::streamsize kPiece = 64 * 1024;
  const int_type first = source_.sgetc();
  ended_ = first == traits_type::eof();
  if (ended_) {
    if (has_mark_) status_ = decoder_.finish(text_);
    return;
  }
  std::string piece(static_cast<size_t>(std::clamp<std::streamsize>(source_.in_avail(), 1, kPiece)), '\0');
  piece.resize(static_cast<size_t>(source_.sgetn(piece.data(), static_cast<std::streamsize>(piece.size()))));
  if (!std::exchange(started_, true)) has_mark_ = first == 0xEF || first == 0xFE || first == 0xFF;
  if (!has_mark_) {
    text_ = std::move(piece);
  } else if (status_ = decoder_.decode(as_bytes(piece), text_); !status_) {
    ended_ = true;
  }
}

void TextStream::convert_line_ends() {
  if (std::exchange(held_return_, false)) text_.insert(0, 1, '\r');
  if (ends_ == Ends::kKept) return;
  if (!ended_ && text_.ends_with('\r')) {
    held_return_ = true;
    text_.pop_back();
  }
  if (ends_ == Ends::kUnknown) {
    const size_t end = text_.find('\n');
    if (end == std::string::npos) return;
    ends_ = end > 0 && text_[end - 1] == '\r' ? Ends::kConverted : Ends::kKept;
  }
  if (ends_ == Ends::kKept) return;
  size_t size = 0;
  for (size_t i = 0; i < text_.size(); ++i) {
    if (text_[i] != '\r' || i + 1 == text_.size() || text_[i + 1] != '\n') text_[size++] = text_[i];
  }
  text_.resize(size);
}

}  // namespace tributary::cli
