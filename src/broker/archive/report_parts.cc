#include "archive/report_parts.h"

namespace tributary::broker {

using nlohmann::json;

ReportParts as_fault(std::string_view message) {
  constexpr size_t kMostOfFault = 2'000;  // it can have the client's text, and each byte can take six in JSON
  return {json_text(json{{"fault", message.substr(0, kMostOfFault)}})};
}

ReportParts in_parts(const json& head, const char* name, const json& items) {
  constexpr size_t kMostPartBytes = 16'000;  // unless a single item is larger
  constexpr size_t kShownOfItem = 100;
  ReportParts texts;
  for (size_t i = 0; texts.empty() || i < items.size();) {
    json part = head;
    json& taken = part[name] = json::array();
    for (size_t bytes = 0; i < items.size(); ++i) {
      bytes += json_text(items[i]).size();
      if (bytes > kMostPartBytes && !taken.empty()) break;
      taken.push_back(items[i]);
    }
    texts.push_back(json_text(part));
    if (texts.back().size() > INT16_MAX)
      return as_fault(
          "an item has more than 32 KiB, too much for a response; read it in the bucket. It begins with " +
          json_text(taken.back()).substr(0, kShownOfItem));
  }
  return texts;
}

}  // namespace tributary::broker
