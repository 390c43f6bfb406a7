// No command drops a value because its option is repeated.
#include "operator/cli/repeats.h"

#include "operator/cli/common/commands.h"
#include "operator/cli/program.h"
#include "tributary/base/text.h"

namespace tributary::cli {
namespace {

using Words = std::vector<std::string>;

// Those of its groups of options too.
std::vector<const CLI::Option*> options_of(const CLI::App& command) {
  std::vector<const CLI::Option*> options = command.get_options();
  for (const CLI::App* group :
       command.get_subcommands([](const CLI::App* one) { return one->get_name().empty(); }))
    std::ranges::copy(group->get_options(), std::back_inserter(options));
  return options;
}

// Returns the error, or else all values that the option has got.
std::string outcome_of(const Words& path, const std::string& name, const Words& values) {
  Session session;
  const auto program = make_program(session);
  CLI::App* command = program.get();
  for (const std::string& word : path) command = command->get_subcommand(word);
  // Nothing else may make it fail.
  const std::function<void(CLI::App&)> relax = [&](CLI::App& one) {
    one.require_option(0, 0)->require_subcommand(0, 1);
    for (CLI::Option* option : one.get_options()) {
      option->required(false);
      for (CLI::Option* needed : option->get_needs()) option->remove_needs(needed);
    }
    for (CLI::App* group : one.get_subcommands([](CLI::App* part) { return part->get_name().empty(); }))
      relax(*group);
  };
  relax(*command);
  Words words = path;
  for (const std::string& value : values) words.push_back(name + "=" + value);
  try {
    parse_command_line(*program, words);
  } catch (const CLI::ParseError& error) {
    return error.what();
  }
  return fmt::to_string(fmt::join(command->get_option(name)->reduced_results(), " "));
}

void walk_commands(const CLI::App& command, const Words& path, size_t& walked) {
  for (const CLI::Option* option : options_of(command)) {
    if (option->get_lnames().empty() || option->check_lname("help") || option->check_lname("version"))
      continue;
    const std::string name = "--" + option->get_lnames().front();
    Words values = split(option->get_type_name(), '|');
    if (values.size() < 2) values = {"5000", "6000"};
    if (!takes_value(*option)) values = {"true", "false"};
    values.resize(2);
    const std::string outcome = outcome_of(path, name, values);
    EXPECT_TRUE(outcome == values[0] + " " + values[1] ||
                outcome.starts_with(name + " is given more than once"))
        << fmt::format("{} {}: {}", fmt::join(path, " "), name, outcome);
    ++walked;
  }
  for (const CLI::App* verb :
       command.get_subcommands([](const CLI::App* one) { return !one->get_name().empty(); })) {
    Words longer = path;
    longer.push_back(verb->get_name());
    walk_commands(*verb, longer, walked);
  }
}

TEST(Repeats, EveryOptionOfEveryCommand_AddsUpOrIsRefused) {
  Session session;
  size_t walked = 0;
  walk_commands(*make_program(session), {}, walked);
  EXPECT_GT(walked, 250);
}

std::string error_of(const std::string& line) {
  Session session;
  try {
    parse_command_line(*make_program(session), split(line, ' '));
  } catch (const CLI::ParseError& error) {
    return error.what();
  }
  return {};
}

TEST(Alternatives, NoneGiven_ListsThoseInTheHelp) {
  EXPECT_EQ(error_of("config list"), "give one of --topic, --group, --broker or --broker-defaults");
  EXPECT_EQ(error_of("topic add-partitions orders"), "give one of --num or --partitions");
  EXPECT_EQ(error_of("config list --entity-type topics"), "");
}

TEST(Alternatives, SeveralGiven_AreRejectedIfOnlyOneIsAllowed) {
  EXPECT_EQ(error_of("group seek billing --to end --shift-by 1"), "give only one of --to and --shift-by");
  EXPECT_EQ(error_of("config list --topic orders --group billing"), "");
}

TEST(Alternatives, OneGiven_OtherMissingArgumentsAreStillReported) {
  EXPECT_EQ(error_of("config get --topic orders"), "keys is required");
}

}  // namespace
}  // namespace tributary::cli
