// A bucket may have objects with any names. Each line of the input is one in the folder of a partition.
#include <ranges>
#include <set>

#include "tributary/archive/hourly_group.h"
#include "tributary/archive/verification.h"
#include "tributary/base/assert.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  std::set<std::string> names;
  for (const auto line : std::views::split(as_text(ByteView{data, size}), '\n'))
    names.emplace(line.begin(), line.end());
  archive::SegmentListing stored;
  for (const std::string& name : names) stored.add(name, name.size());
  for (const std::string& name : names) {
    if (const auto note = archive::FilesNote::parse(name))
      TRIBUTARY_ASSERT(note->from >= 0 && note->until >= 0);
  }
  Offset end = 0;
  for (const archive::OffsetRange& gap : archive::examine(stored, {0, 1000}).gaps) {
    TRIBUTARY_ASSERT(end <= gap.from && gap.from < gap.until);
    end = gap.until;
  }
  return 0;
}
