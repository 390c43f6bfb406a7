// Each line is a note on a copy. The search for copies refuses a malformed one, and otherwise ends, also in a
// circle, with each topic once and after its origins.
#include <fmt/format.h>

#include "core/control/image/record_codec.h"
#include "tributary/base/assert.h"
#include "tributary/control/image_builder.h"
#include "tributary/erasure/reach.h"
#include "tributary/wire/records/metadata.h"

using namespace tributary;

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  control::ImageBuilder builder(control::ReplayOptions{true});
  std::set<std::string> names;
  for (const auto line : as_text(ByteView{data, size}) | std::views::split('\n')) {
    const std::string_view text(line);
    erasure::Copy copy;
    if (reports::Reader().read(text, copy)) names.insert(copy.into);
    const std::string key = fmt::format("{}{}/{}/{}/{}/{}", control::kCopiedPrefix, copy.into, copy.topic,
                                        copy.link, copy.cluster_id, copy.letters_of);
    if (!builder.apply(control::encode_record(wire::metadata::ConfigRecord{4, "", key, text, {}}, 0)))
      return 0;
  }
  const auto image = builder.publish(0, LeaderEpoch{1});
  if (!image) return 0;
  const auto found = erasure::find_topics({**image, "here", names},
                                          {.id = {}, .topic = {}, .names = {"a"}, .follows_links = true}, {});
  if (!found) return 0;
  std::set<std::string> earlier;
  for (const reports::ErasureSelector& one : *found) {
    for (const std::string& origin : one.origins) TRIBUTARY_ASSERT(earlier.contains(origin));
    const bool is_new = earlier.insert(one.topic).second;
    TRIBUTARY_ASSERT(is_new);
  }
  TRIBUTARY_ASSERT(earlier.contains("a"));
  return 0;
}
