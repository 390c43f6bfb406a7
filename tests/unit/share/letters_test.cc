#include "tributary/share/letters.h"

#include <gmock/gmock.h>

#include "tributary/wire/record_batch.h"

namespace tributary::share {
namespace {

// Each letter as its value and its headers' values.
std::vector<std::string> letters_in(const Letters& letters) {
  const auto batch = wire::BatchView::parse(letters.batch);
  std::vector<std::string> texts;
  for (wire::RecordIterator records(batch->payload(), batch->record_count());
       const auto record = records.next();) {
    texts.emplace_back(record->value ? as_text(*record->value) : "null");
    const auto headers = wire::decode_headers(*record);
    for (const wire::Header& header : *headers) texts.back().append(" ").append(as_text(*header.value));
  }
  return texts;
}

class LettersTest : public testing::Test {
 protected:
  LettersTest() {
    wire::BatchBuilder builder({.base_offset = 10, .codec = wire::Codec::kLz4});
    const wire::Header headers[] = {{"trace", as_bytes("own")}, {"__dlq.errors.offset", as_bytes("earlier")}};
    for (const std::string_view value : {"a", "b", "c"})
      builder.append(0, std::nullopt, as_bytes(value), headers);
    log_ = builder.build();
  }
  Letters write(LetterForm form) const {
    return write_letters({"g", "t", 7, 5, 0}, failed_, {log_, 13, 1 << 20}, form);
  }

  std::vector<uint8_t> log_;
  const std::vector<Failed> failed_{{10, 10, 1, true}, {12, 14, 5}};
};

TEST_F(LettersTest, Letters_CopyWhatWasRead) {
  const Letters letters = write(LetterForm::kMany);
  EXPECT_THAT(letters_in(letters),
              testing::ElementsAre("a own t 7 10 g 1 Offset rejected by client.",
                                   "c own t 7 12 g 5 Offset delivery count exceeded the threshold."));
  EXPECT_THAT(letters.written, testing::ElementsAre(Failed{10, 10, 1, true}, Failed{12, 12, 5}));
}

TEST_F(LettersTest, SmallestForm_HasOnlyTheHeadersOfOne) {
  EXPECT_THAT(letters_in(write(LetterForm::kOneBare)),
              testing::ElementsAre("null t 7 10 g 1 Offset rejected by client."));
}

}  // namespace
}  // namespace tributary::share
