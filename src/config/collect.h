// Collects what the loaders find: checks each value against its row of the table, and keeps the value or the
// error.
#pragma once
#include <string>
#include <string_view>

#include "tributary/base/text_input.h"
#include "tributary/config/load.h"
#include "tributary/config/setting.h"
#include "tributary/config/validate.h"

namespace tributary::config {

// Returns the setting with this name, also for listener.name.<l>.<name>, or null if there is none.
const Setting* setting_of(std::string_view name);

struct Declarations;

class Collector {
 public:
  enum class Reads : uint8_t { kAll, kDeclarations };
  Collector(LoadResult& result, Declarations& declarations, Reads reads)
      : result_(result), declarations_(declarations), reads_(reads) {}

  // The first hundred errors are kept, and as many warnings. One more says that there are others.
  void error(std::string where, std::string text);
  void warn(std::string_view where, std::string_view text);

  const Values& values() const { return result_.values; }
  Declarations& declarations() { return declarations_; }
  bool reads_settings() const { return reads_ == Reads::kAll; }

  // Returns `unknown setting "x"; did you mean "y"?`
  std::string unknown_setting(std::string_view name) const;
  std::string unknown_topic_setting(std::string_view name) const;

  // Normalizes the value of a known setting and keeps it.
  void assign(std::string_view name, const Setting& setting, std::string_view value, Syntax syntax,
              Origin origin);

 private:
  // True if there are so many messages that suggestions are not worth their cost.
  bool full() const;
  std::string unknown(std::string_view name, const std::vector<std::string_view>& names) const;

  LoadResult& result_;
  Declarations& declarations_;
  Reads reads_;
};

// Reads a file that a user wrote, as UTF-8.
Result<std::string> read_text(const std::string& path, const Surroundings& surroundings,
                              DecodeText decode = decode_text);

// Load one form of configuration each. `path` appears in errors.
void load_yaml(const std::string& path, std::string_view text, const Surroundings& surroundings,
               Collector& collector);
void load_properties(const std::string& path, std::string_view text, const Surroundings& surroundings,
                     Collector& collector);
// One setting in Kafka's manner: without units, and an unknown name is only a warning.
void load_property(std::string_view name, std::string_view value, const std::string& where,
                   Collector& collector);
void load_override(std::string_view assignment, Collector& collector);

}  // namespace tributary::config
