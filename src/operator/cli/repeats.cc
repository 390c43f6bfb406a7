#include "repeats.h"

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

}  // namespace

// CLI11 refuses most repeats itself, but in words that do not say what is wrong.
void parse_command_line(CLI::App& program, const std::vector<std::string>& words) {
  try {
    program.parse(std::vector<std::string>(words.rbegin(), words.rend()));
  } catch (const CLI::ArgumentMismatch&) {
    refuse_repeats(program);
    throw;
  }
  refuse_repeats(program);
}

}  // namespace tributary::cli
