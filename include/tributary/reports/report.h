// Reports are what a broker tells beyond Kafka's protocol. A client asks for the broker's configuration with
// the name of a report, and gets entries with JSON.
//
// Each struct of a report lists its fields once, for Writer and Reader: in fields() if it is an object, or in
// cells() if it is an array. Other versions read and write the same text, so add fields, but change none.
#pragma once
#include <functional>
#include <limits>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "tributary/base/result.h"
#include "tributary/base/uuid.h"

namespace tributary::reports {

// An entry holds less than 32 KiB. So a long report has several parts, and each is a complete object.
using Parts = std::vector<std::string>;
using TakeParts = std::function<void(Parts)>;

struct RawJson {
  std::string text;  // empty: null
};

class Writer {
 public:
  // Takes names and values in turn. An empty optional is null.
  void operator()(std::string_view name, const auto& value, const auto&... more) {
    begin_field(name);
    put(value);
    if constexpr (sizeof...(more) > 0) (*this)(more...);
  }
  void required(std::string_view name, const auto& value) { (*this)(name, value); }
  void named(std::string_view name, auto value, auto) { (*this)(name, name_of(value)); }
  // Guards fields that may be left out. Reader looks for them in any case.
  static bool has(bool is_written) { return is_written; }
  void cells(const auto&... values) { ((separate(), put(values)), ...); }
  // The cells of all `items` follow each other. Each item has `width` of them.
  void repeat(auto& items, size_t /*width*/) {
    for (auto& item : items) item.cells(*this);
  }

  template <typename T>
  void put(const T& value) {
    if constexpr (std::is_integral_v<T>) {
      text += std::to_string(value);
    } else if constexpr (requires { value.has_value(); }) {
      value ? put(*value) : put(RawJson{});
    } else if constexpr (requires(T& object) { object.fields(*this); }) {
      text += '{';
      const_cast<T&>(value).fields(*this);  // the list is not const, because it serves Reader too
      text += '}';
    } else {
      text += '[';
      if constexpr (requires(T& row) { row.cells(*this); }) {
        const_cast<T&>(value).cells(*this);
      } else {
        for (const auto& item : value) cells(item);
      }
      text += ']';
    }
  }
  void put(bool value) { text += value ? "true" : "false"; }
  void put(double value);
  void put(std::string_view value);
  void put(const std::string& value) { put(std::string_view(value)); }
  void put(const Uuid& value) { put(value.to_string()); }
  void put(const RawJson& value);
  void put(const std::map<std::string, std::string>& values);

  std::string text;

 private:
  void separate();
  void begin_field(std::string_view name);
};

// A field that is missing or null keeps its value, and lists grow. A value of another type is skipped, too,
// but makes the result an error.
class Reader {
 public:
  using Json = nlohmann::json;

  explicit Reader(int64_t least_number = INT64_MIN) : least_number_(least_number) {}
  Status read(std::string_view text, auto& into) {
    return parse(text, [&](const Json& whole) { get(whole, into); });
  }

  void operator()(std::string_view name, auto& value, auto&&... more) {
    if (const Json* field = find(name)) get(*field, value);
    if constexpr (sizeof...(more) > 0) (*this)(more...);
  }
  void required(std::string_view name, auto& value) {
    if (expect(find(name) != nullptr)) (*this)(name, value);
  }
  void named(std::string_view name, auto& value, auto value_named) {
    std::string text;
    (*this)(name, text);
    value = value_named(text);
  }
  static bool has(bool) { return true; }
  void cells(auto&... values) { (cell(values), ...); }
  void repeat(auto& items, size_t width) {
    while (cells_left() >= width) items.emplace_back().cells(*this);
  }

 private:
  struct Place {
    const Json* within = nullptr;
    size_t next_cell = 0;
  };

  template <typename T>
  void cell(T& value) {
    if (cells_left() > 0) return void(get(next_cell(), value));
    expect(requires { value.has_value(); });  // earlier versions may lack the last cells
  }

  template <typename T>
  bool get(const Json& from, T& into) {
    if constexpr (std::is_integral_v<T>) {
      const auto number = number_in(from, std::numeric_limits<T>::min(), std::numeric_limits<T>::max());
      if (number) into = static_cast<T>(*number);
      return number.has_value();
    } else if constexpr (requires { into.has_value(); }) {
      typename T::value_type value{};
      return get(from, value) && (into = std::move(value)).has_value();
    } else {
      const Place outer = place_;
      if constexpr (requires { into.fields(*this); }) {
        if (!enter(from, true)) return false;
        into.fields(*this);
      } else if constexpr (requires { into.cells(*this); }) {
        if (!enter(from, false)) return false;
        into.cells(*this);
      } else if (enter(from, false)) {
        while (cells_left() > 0)
          if (!get(next_cell(), into.emplace_back())) into.pop_back();
      }
      place_ = outer;
      return true;
    }
  }
  bool get(const Json& from, bool& into);
  bool get(const Json& from, double& into);
  bool get(const Json& from, std::string& into);
  bool get(const Json& from, Uuid& into);
  static bool get(const Json& from, RawJson& into);
  bool get(const Json& from, std::map<std::string, std::string>& into);

  Status parse(std::string_view text, const std::function<void(const Json&)>& take);
  bool expect(bool holds);
  bool enter(const Json& from, bool is_object);
  const Json* find(std::string_view name);
  size_t cells_left() const;
  const Json& next_cell();
  std::optional<int64_t> number_in(const Json& from, int64_t least, uint64_t most);

  const int64_t least_number_;
  Place place_;
  std::string_view field_ = "the whole";  // the last one that was looked for
  Status status_;
};

std::string to_text(const auto& report) {
  Writer writer;
  writer.put(report);
  return std::move(writer.text);
}

// Returns what it understands of `text`.
template <typename Report>
Report understood(std::string_view text) {
  Report report{};
  (void)Reader().read(text, report);
  return report;
}

template <typename Report>
Result<Report> read_parts(const Parts& parts, int64_t least_number = INT64_MIN) {
  Report report{};
  for (const std::string& part : parts) TRIBUTARY_TRY(Reader(least_number).read(part, report));
  return report;
}

// Takes the place of any report about the archive or the activity.
struct Fault {
  std::string fault;
  bool may_pass = false;  // so the client may ask again

  void fields(auto& f) {
    f("fault", fault);
    if (f.has(may_pass)) f("may_pass", may_pass);
  }
};
Parts as_fault(std::string_view message, bool may_pass = false);
Parts as_too_large(std::string_view item);

// `list` is a member of `report`. Each part has some of its items, and all other fields.
Parts in_parts(const auto& report, auto& list) {
  constexpr size_t kMostPartBytes = 16'000;  // unless a single item is larger
  auto items = std::exchange(list, {});
  Parts parts;
  for (size_t next = 0; parts.empty() || next < items.size(); list.clear()) {
    for (size_t bytes = 0; next < items.size(); list.push_back(std::move(items[next++]))) {
      bytes += to_text(items[next]).size();
      if (bytes > kMostPartBytes && !list.empty()) break;
    }
    parts.push_back(to_text(report));
    if (parts.back().size() > INT16_MAX && !list.empty()) return as_too_large(to_text(list.back()));
  }
  return parts;
}
Parts in_parts(auto report) { return in_parts(report, report.items); }

// Some reports answer questions. A JSON object follows their name, and its field "ask" names the question.
struct NoArguments {
  void fields(auto&) {}
};
template <typename Arguments = NoArguments>
struct Asking {
  std::string ask;
  Arguments arguments = {};

  void fields(auto& f) { f("ask", ask), arguments.fields(f); }
};
inline constexpr std::string_view kUnknownQuestion = "this broker does not know the request; upgrade it";

template <typename ItsArguments, typename ItsAnswer>
struct Question {
  using Arguments = ItsArguments;
  using Answer = ItsAnswer;
  std::string_view report, ask;

  std::string key(const Arguments& arguments = {}) const {
    return std::string(report) + to_text(Asking<Arguments>{std::string(ask), arguments});
  }
  static Arguments read(std::string_view question) { return understood<Arguments>(question); }
};

}  // namespace tributary::reports
