#include "man_page.h"

#include <fmt/format.h>

#include "common/commands.h"

namespace tributary::cli {
namespace {

// Escapes text for roff: backslashes, hyphens, and lines that would be taken for a request.
std::string escaped(std::string_view text) {
  std::string out;
  for (size_t i = 0; i < text.size(); ++i) {
    const bool line_begins = i == 0 || text[i - 1] == '\n';
    if (line_begins && (text[i] == '.' || text[i] == '\'')) out += "\\&";
    if (text[i] == '\\') {
      out += "\\e";
    } else if (text[i] == '-') {
      out += "\\-";
    } else {
      out += text[i];
    }
  }
  return out;
}

std::string bold(std::string_view text) { return "\\fB" + escaped(text) + "\\fR"; }
std::string italic(std::string_view text) { return "\\fI" + escaped(text) + "\\fR"; }

// Returns "-X, --brokers HOST:PORT,...".
std::string names_of(const CLI::Option& option) {
  std::string names;
  const auto add = [&](std::string_view dashes, const std::string& name) {
    names += (names.empty() ? "" : ", ") + bold(std::string(dashes) + name);
  };
  for (const std::string& name : option.get_snames()) add("-", name);
  for (const std::string& name : option.get_lnames()) add("--", name);
  if (names.empty()) return italic(option.get_type_name());
  return takes_value(option) ? names + " " + italic(option.get_type_name()) : names;
}

// Options of groups are listed with those of the command.
void add_options(const CLI::App& command, std::string& out) {
  for (const CLI::Option* option : command.get_options()) {
    if (option == command.get_help_ptr() && command.get_parent() != nullptr) continue;
    out += fmt::format(".TP\n{}\n{}\n", names_of(*option), escaped(option->get_description()));
  }
  for (const CLI::App* group : command.get_subcommands(nullptr)) {
    if (group->get_name().empty()) add_options(*group, out);
  }
}

void add_footer(const CLI::App& command, std::string& out) {
  if (!command.get_footer().empty()) out += fmt::format(".PP\n.nf\n{}\n.fi\n", escaped(command.get_footer()));
}

// Returns "tributary topic create TOPIC... [OPTIONS]".
std::string usage_of(const CLI::App& command, const std::string& path) {
  std::string usage = path;
  for (const CLI::Option* option : command.get_options()) {
    if (!option->get_positional()) continue;
    const std::string word = option->get_type_name() + (option->get_items_expected_max() > 1 ? "..." : "");
    usage += option->get_required() ? " " + word : " [" + word + "]";
  }
  return usage + " [OPTIONS]";
}

void add_commands(const CLI::App& parent, const std::string& path, std::string& out) {
  for (const CLI::App* command : parent.get_subcommands(nullptr)) {
    if (command->get_name().empty()) continue;
    const std::string name = path + " " + command->get_name();
    const bool has_commands = command->get_require_subcommand_min() > 0;
    if (!has_commands) {
      out += fmt::format(".SS {}\n{}.\n", escaped(usage_of(*command, name)),
                         escaped(command->get_description()));
      add_options(*command, out);
      add_footer(*command, out);
    }
    add_commands(*command, name, out);
  }
}

}  // namespace

std::string man_page(const CLI::App& program) {
  const std::string& name = program.get_name();
  std::string out =
      fmt::format(".TH TRIBUTARY 1 \"\" \"Tributary {}\" \"User Commands\"\n.SH NAME\n{} \\- {}\n",
                  TRIBUTARY_VERSION, name, escaped(program.get_description()));
  out += fmt::format(".SH SYNOPSIS\n{} {} [{}]\n.SH OPTIONS OF EVERY COMMAND\n", bold(name),
                     italic("COMMAND"), italic("OPTIONS"));
  add_options(program, out);
  out += ".SH COMMANDS\n";
  add_commands(program, name, out);
  out += ".SH EXIT STATUS";
  add_footer(program, out);
  return out + ".SH SEE ALSO\n.BR tributaryd (8)\n";
}

}  // namespace tributary::cli
