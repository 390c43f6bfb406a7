#include "tributary/erasure/rules.h"

#include <fmt/format.h>

#include "tributary/base/text.h"
#include "tributary/link/definition.h"

namespace tributary::erasure {

using reports::Erasure;
using reports::ErasurePlace;

bool is_erasure_id(std::string_view text) {
  return text.size() == 12 && text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

std::string erasure_key(const Erasure& erasure) {
  return fmt::format("{}{}/{}", kErasurePrefix, erasure.id, erasure.topic);
}

// One that cannot be read has no places, so it does not pass for done.
std::vector<Erasure> read_erasures(const control::Image& image, std::string_view id) {
  const control::ConfigMap* defaults = image.find_config(control::ResourceType::kBroker, "");
  if (defaults == nullptr) return {};
  const std::string prefix = fmt::format("{}{}", kErasurePrefix, id);
  std::vector<Erasure> erasures;
  for (auto at = defaults->lower_bound(prefix); at != defaults->end() && at->first.starts_with(prefix);
       ++at) {
    const auto parts = split(std::string_view(at->first).substr(kErasurePrefix.size()), '/');
    if (parts.size() != 2 || !is_erasure_id(parts[0])) continue;
    Erasure& one = erasures.emplace_back();
    if (!reports::Reader().read(at->second, one))
      one = {.id = {}, .topic = {}, .step = std::string(Erasure::kEnded)};
    one.id = parts[0];
    one.topic = parts[1];
  }
  return erasures;
}

std::string to_setting(Erasure erasure) {
  constexpr size_t kLongestReason = 600, kShortReason = 60;
  const auto text_with = [&](size_t longest) {
    for (ErasurePlace& place : erasure.places) {
      place.searched = place.found = 0;
      if (place.why.size() > longest) place.why = printable(place.why.substr(0, longest)) + "...";
    }
    return reports::to_text(erasure);
  };
  if (std::string text = text_with(kLongestReason); text.size() <= link::kLongestConfigValue) return text;
  ErasurePlace joined{"all other places"};
  std::erase_if(erasure.places, [&](const ErasurePlace& place) {
    if (place.state == ErasurePlace::kDone) joined.erased += place.erased;
    return place.state == ErasurePlace::kDone;
  });
  erasure.places.push_back(std::move(joined));
  return text_with(kShortReason);
}

}  // namespace tributary::erasure
