// Decodes text that users saved: UTF-8, or UTF-16 after a byte order mark, as Windows PowerShell writes it.
// Nothing is guessed, because a wrong guess changes a name or a password silently. The result has no mark,
// and its line ends are as they were.
#pragma once
#include <cstdint>
#include <memory>
#include <string>

#include "tributary/base/bytes.h"
#include "tributary/base/result.h"

namespace tributary {

// Decodes a stream in pieces, which may end anywhere. Bytes that are not UTF-16 pass unchecked, because
// records may be binary. After an error it must not be used again.
class TextDecoder {
 public:
  // Appends the text of `bytes` to `out`. An incomplete mark or UTF-16 character is held back until more
  // comes. The error names the offset of malformed UTF-16.
  Status decode(ByteView bytes, std::string& out);
  // Appends what was held back; call it at the end of the input.
  Status finish(std::string& out);

 private:
  Status read_mark();
  Status convert_utf16(std::string& out);

  bool is_past_mark_ = false;
  std::shared_ptr<void> utf16_;  // iconv's descriptor
  std::string held_;
  uint64_t offset_ = 0;  // of held_ in the input
};

// Decodes a whole file. The error names the first line that has a NUL character or is not UTF-8.
Result<std::string> decode_text(ByteView bytes);
// Likewise, for formats whose comments may be in any encoding. Their parsers check that values are UTF-8.
Result<std::string> decode_commented_text(ByteView bytes);
using DecodeText = Result<std::string> (*)(ByteView);  // one of the two
// Puts `path` before the error.
Result<std::string> decode_file(std::string_view path, std::string_view bytes,
                                DecodeText decode = decode_text);

tl::unexpected<Error> not_utf8(int line);

}  // namespace tributary
