#include "tributary/reports/report.h"

#include "tributary/base/json.h"

namespace tributary::reports {

using nlohmann::json;

void Writer::separate() {
  if (text.back() != '[' && text.back() != '{') text += ',';
}

void Writer::begin_field(std::string_view name) {
  separate();
  text.append("\"").append(name).append("\":");
}

void Writer::put(double value) { text += json_text(json(value)); }

void Writer::put(std::string_view value) { text += json_text(json(value)); }

void Writer::put(const std::map<std::string, std::string>& values) { text += json_text(json(values)); }

void Writer::put(const RawJson& value) {
  const json parsed = value.text.empty() ? json() : read_json(value.text);
  text += parsed.is_discarded() || parsed.is_null() ? "null" : json_text(parsed);
}

Status Reader::parse(std::string_view text, const std::function<void(const json&)>& take) {
  TRIBUTARY_ASSIGN(const json whole, parse_json(text));
  take(whole);
  return status_;
}

bool Reader::expect(bool holds) {
  if (!holds && status_) status_ = fail(Errc::kCorruption, fmt::format("{} is not as expected", field_));
  return holds;
}

bool Reader::enter(const json& from, bool is_object) {
  if (!expect(is_object ? from.is_object() : from.is_array())) return false;
  place_ = {&from};
  return true;
}

const json* Reader::find(std::string_view name) {
  field_ = name;
  const auto found = place_.within->find(name);
  return found == place_.within->end() || found->is_null() ? nullptr : &*found;
}

size_t Reader::cells_left() const { return place_.within->size() - place_.next_cell; }

const json& Reader::next_cell() { return (*place_.within)[place_.next_cell++]; }

std::optional<int64_t> Reader::number_in(const json& from, int64_t least, uint64_t most) {
  const bool fits = from.is_number_unsigned()
                        ? from.get<uint64_t>() <= std::min<uint64_t>(most, INT64_MAX)
                        : from.is_number_integer() && from.get<int64_t>() >= std::max(least, least_number_);
  return expect(fits) ? std::optional(from.get<int64_t>()) : std::nullopt;
}

bool Reader::get(const json& from, bool& into) {
  if (from.is_boolean()) into = from.get<bool>();
  return expect(from.is_boolean());
}

bool Reader::get(const json& from, double& into) {
  if (from.is_number()) into = from.get<double>();
  return expect(from.is_number());
}

bool Reader::get(const json& from, std::string& into) {
  if (from.is_string()) into = from.get<std::string>();
  return expect(from.is_string());
}

bool Reader::get(const json& from, Uuid& into) {
  const auto id = Uuid::parse(from.is_string() ? from.get<std::string>() : "");
  if (id) into = *id;
  return expect(id.has_value());
}

bool Reader::get(const json& from, RawJson& into) {
  into.text = json_text(from);
  return true;
}

bool Reader::get(const json& from, std::map<std::string, std::string>& into) {
  if (!expect(from.is_object())) return false;
  for (auto at = from.begin(); at != from.end(); ++at) get(*at, into[at.key()]);
  return true;
}

Parts as_fault(std::string_view message, bool may_pass) {
  constexpr size_t kMostOfFault = 2'000;  // it can have the client's text, and each byte can take six in JSON
  return {to_text(Fault{std::string(message.substr(0, kMostOfFault)), may_pass})};
}

Parts as_too_large(std::string_view item) {
  return as_fault(fmt::format(
      "an item exceeds the limit of 32 KiB for a response; read it in the bucket. It begins with {}",
      item.substr(0, 100)));
}

}  // namespace tributary::reports
