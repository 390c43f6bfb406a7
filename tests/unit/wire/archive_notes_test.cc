#include "tributary/wire/archive_notes.h"

#include <gtest/gtest.h>

#include "tributary/base/random.h"

namespace tributary::wire {
namespace {

TEST(ArchiveNotes, RandomOnes_ComeBackWholeOrNotAtAll) {
  for (uint64_t seed = 0; seed < 200; ++seed) {
    Random random(seed);
    const auto number = [&] { return static_cast<int64_t>(random.below(uint64_t{1} << 62)); };
    ArchiveNotes notes{{}, number() - 1, number() - 1, std::string(random.below(20), 'x'), random.one_in(2)};
    while (!random.one_in(3)) {
      const Offset from = number();
      notes.gaps.push_back({from, from + 1 + number()});
    }
    while (!random.one_in(3)) notes.in_doubt.push_back(number());
    notes.unended = number();
    std::vector<uint8_t> bytes = encode_archive_notes(notes);
    EXPECT_FALSE(decode_archive_notes(ByteView(bytes).first(random.below(bytes.size())))) << seed;
    bytes.resize(bytes.size() + random.below(3));  // fields of a later version
    EXPECT_EQ(decode_archive_notes(bytes), notes) << seed;
  }
}

}  // namespace
}  // namespace tributary::wire
