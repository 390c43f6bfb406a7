#include "repeats.h"

#include <fmt/format.h>

#include <algorithm>

namespace tributary::cli {
namespace {

// A flag may be repeated, unless it contradicts itself as in --dry-run --dry-run=false.
bool is_wrongly_repeated(const CLI::Option& option) {
  const auto& values = option.results();
  if (option.get_items_expected_max() > 0) return option.get_items_expected_max() == 1 && values.size() > 1;
  return std::ranges::adjacent_find(values, std::not_equal_to()) != values.end();
}

void refuse_repeats(const CLI::App& command) {
  for (const CLI::Option* option : command.get_options()) {
    if (!is_wrongly_repeated(*option)) continue;
    const std::string name =
        option->get_lnames().empty() ? option->get_name(true, true) : "--" + option->get_lnames()[0];
    throw CLI::ArgumentMismatch(
        name + " is given more than once; give it once" +
        (option->get_type_name().ends_with("LIST") || option->get_type_name().ends_with("...")
             ? ", with commas between the values"
             : ""));
  }
  for (const CLI::App* part : command.get_subcommands([](const CLI::App*) { return true; }))
    refuse_repeats(*part);
}

// Returns such as "--topic, --group or --broker".
std::string listed(std::vector<std::string> names, std::string_view conjunction) {
  const std::string last = names.back();
  names.pop_back();
  return names.empty() ? last : fmt::format("{} {} {}", fmt::join(names, ", "), conjunction, last);
}

// Throws if the chosen command has a group of alternative options, and none or too many of them are given.
void require_alternatives(const CLI::App& command) {
  for (const CLI::App* group :
       command.get_subcommands([](const CLI::App* one) { return one->get_name().empty(); })) {
    std::vector<std::string> offered, given;
    for (const CLI::Option* option : group->get_options()) {
      if (option == group->get_help_ptr()) continue;
      if (!option->get_group().empty()) offered.push_back(option->get_name());
      if (option->count() > 0) given.push_back(option->get_name());
    }
    if (given.empty() && group->get_require_option_min() == 1)
      throw CLI::RequiredError("give one of " + listed(offered, "or"), CLI::ExitCodes::RequiredError);
    if (given.size() > 1 && group->get_require_option_max() == 1)
      throw CLI::RequiredError("give only one of " + listed(given, "and"), CLI::ExitCodes::RequiredError);
  }
  for (const CLI::App* chosen : command.get_subcommands())
    if (!chosen->get_name().empty()) require_alternatives(*chosen);
}

}  // namespace

// CLI11 rejects most repeats and missing alternatives itself, but in words that do not say what is wrong.
void parse_command_line(CLI::App& program, const std::vector<std::string>& words) {
  try {
    program.parse(std::vector<std::string>(words.rbegin(), words.rend()));
  } catch (const CLI::ArgumentMismatch&) {
    refuse_repeats(program);
    throw;
  } catch (const CLI::RequiredError&) {
    require_alternatives(program);
    throw;
  }
  refuse_repeats(program);
}

}  // namespace tributary::cli
