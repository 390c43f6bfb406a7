#include "health/probe_messages.h"

#include "tributary/base/json.h"

namespace tributary::broker {
namespace {

constexpr size_t kLongestProbeMessage = 64 << 10;

template <typename Read>
auto read_probe_message(std::string_view text, Read read) -> std::optional<decltype(read(nlohmann::json()))> {
  if (text.size() > kLongestProbeMessage) return std::nullopt;
  try {
    return read(read_json(text));
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

}  // namespace

std::string to_text(const ProbeQuestion& question) {
  return json_text(nlohmann::json{{"node", raw(question.node)},
                                  {"mechanism", question.mechanism},
                                  {"wants_probe", question.wants_probe},
                                  {"rehearsal", question.is_rehearsal},
                                  {"chain", question.chain},
                                  {"host", question.host},
                                  {"subject", question.subject}});
}

std::string to_text(const ProbeAnswer& answer) {
  return json_text(nlohmann::json{{"refusal", answer.refusal},
                                  {"by_rule", answer.is_by_rule},
                                  {"settings", answer.settings},
                                  {"logins", answer.logins}});
}

std::optional<ProbeQuestion> read_probe_question(std::string_view text) {
  return read_probe_message(text, [](const nlohmann::json& json) {
    const bool has_id = json.at("node").is_number_integer();
    return ProbeQuestion{has_id ? NodeId{json.at("node").get<int32_t>()} : kNoNode,
                         json.at("mechanism"),
                         json.at("wants_probe"),
                         json.at("rehearsal"),
                         json.at("chain"),
                         json.at("host"),
                         json.at("subject")};
  });
}

std::optional<ProbeAnswer> read_probe_answer(std::string_view text) {
  return read_probe_message(text, [](const nlohmann::json& json) {
    return ProbeAnswer{json.at("refusal"), json.at("by_rule"), json.at("settings").get<SharedSettings>(),
                       json.at("logins").get<std::vector<UserLogin>>()};
  });
}

}  // namespace tributary::broker
