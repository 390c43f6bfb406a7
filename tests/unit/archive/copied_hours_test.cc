#include <gtest/gtest.h>

#include <random>

#include "tributary/archive/hour_marks.h"
#include "tributary/archive/hourly_group.h"

namespace tributary::archive {
namespace {

// The files are as far as the archive.
HourlyProgress progress_of_copy(TimestampMs archived, TimestampMs copied, TimestampMs told) {
  return {.complete = archived, .archived = archived, .copied = copied, .told = told};
}

TimestampMs complete_after(CopiedHours& hours, const HourlyProgress& progress) {
  hours.note(progress);
  return hours.complete_hours(progress, 1, 10);
}

TEST(CopiedHours, SourceThatIsBehindOrUnknown_HoldsTheHoursBack) {
  CopiedHours hours;
  EXPECT_EQ(complete_after(hours, progress_of_copy(1000, 0, 1000)), 0);
  EXPECT_EQ(complete_after(hours, progress_of_copy(2000, 500, 2000)), 490);
}

TEST(CopiedHours, BacklogThatHasJustBeenCopied_MustReachTheFilesFirst) {
  CopiedHours hours;
  EXPECT_EQ(complete_after(hours, progress_of_copy(2000, 500, 2000)), 490);
  EXPECT_EQ(complete_after(hours, progress_of_copy(2900, 3000, 3000)), 490);
  EXPECT_EQ(complete_after(hours, progress_of_copy(2950, 4000, 4000)), 490);
  EXPECT_EQ(complete_after(hours, progress_of_copy(4500, 5000, 5000)), 2990)
      << "although the archive is always behind";
}

TEST(CopiedHours, LinkThatIsDeletedAfterItsLastRecords_StillWaitsForTheirFiles) {
  CopiedHours hours;
  complete_after(hours, progress_of_copy(2900, 3000, 3000));
  EXPECT_EQ(complete_after(hours, progress_of_copy(2950, INT64_MAX, 0)), 0);
  EXPECT_EQ(complete_after(hours, progress_of_copy(3100, INT64_MAX, 0)), 3090);
}

TEST(FilesNote, AnyNote_ComesBackFromItsName) {
  for (unsigned seed = 0; seed < 200; ++seed) {
    std::mt19937_64 random(seed);
    FilesNote note{static_cast<Offset>(random() >> 8), static_cast<Offset>(random() >> 8),
                   static_cast<uint32_t>(random()), random() % 1000};
    for (size_t count = random() % FilesNote::kMostHours; count > 0; --count)
      note.hours.insert(Hour(1970, 1, 1, 0) + static_cast<int>(random() % 1'000'000));
    const std::string key = "c/t/id/hourly-0/9223372036854775807." + note.text() + ".done";
    EXPECT_EQ(FilesNote::parse(key), note) << key;
    EXPECT_EQ(FilesNote::parse(key.substr(0, random() % key.size())), std::nullopt) << key;
  }
}

}  // namespace
}  // namespace tributary::archive
