// tributaryd: reads the configuration, starts the broker and its admin port, and waits for signals.
#include <pthread.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>

#include "admin_port.h"
#include "logging.h"
#include "neighbours.h"
#include "ready.h"
#include "safe_stop.h"
#include "signals.h"
#include "tributary/base/build_version.h"
#include "tributary/base/freed_memory.h"
#include "tributary/base/streams.h"
#include "tributary/broker/adopt_check.h"
#include "tributary/broker/broker.h"
#include "tributary/broker/check_links.h"
#include "tributary/broker/check_security.h"
#include "tributary/broker/protocol_docs.h"
#include "tributary/broker/rebuild_quorum.h"
#include "tributary/config/archive_store.h"
#include "tributary/config/container_image.h"
#include "tributary/config/daemon_arguments.h"
#include "tributary/config/document.h"
#include "tributary/config/load.h"
#include "tributary/config/machine.h"
#include "tributary/config/partition_limit.h"
#include "tributary/config/reload.h"
#include "tributary/config/resolve.h"
#include "tributary/stores/archive_store.h"
#include "tributary/stores/hourly_store.h"
#include "tributary/stores/table_catalog.h"

namespace tributary {
namespace {

using config::DaemonArguments;

config::Sources sources_of(const DaemonArguments& arguments) {
  return config::or_kafka_variables(
      {arguments.yaml_files, arguments.properties_files, arguments.overrides, arguments.kafka_overrides},
      arguments.default_file, config::real_surroundings());
}

struct Loaded : config::LoadResult {
  std::shared_ptr<const config::Declarations> declarations;
};

// Also checks the definitions of links.
Loaded load(const DaemonArguments& arguments, const config::Sources& sources,
            const config::Surroundings& surroundings = config::real_surroundings()) {
  const auto declarations = std::make_shared<config::Declarations>();
  Loaded loaded{config::load_for_daemon(sources, arguments.default_file, surroundings, *declarations),
                declarations};
  for (auto& error : broker::check_links(loaded.values, *declarations))
    loaded.errors.push_back(std::move(error));
  if (loaded.errors.empty()) broker::check_security(loaded);
  if (loaded.errors.empty())
    config::set_partition_limit(loaded.values, config::detect_machine(config::real_surroundings()));
  if (loaded.errors.empty()) check_admin_port(loaded);
  return loaded;
}

// Returns the code that says whether another start may help. It does not if the configuration is invalid, if
// the data is damaged or not supported by this version, or if this user may not write them.
int exit_code_of(const Error& error) {
  const bool lasts = error.code == Errc::kInvalidArgument || error.code == Errc::kUnsupported ||
                     error.code == Errc::kCorruption || error.code == Errc::kDenied;
  return lasts ? config::kExitConfigError : 1;
}

// Raises the limit on open files to the hard limit. A partition needs several files, and a connection one.
void raise_descriptor_limit() {
  constexpr rlim_t kWanted = 128 * 1024;
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  setrlimit(RLIMIT_NOFILE, &limit);
  if (limit.rlim_cur < kWanted) {
    spdlog::warn(
        "the limit on open files is {}; raise it to {} or more (ulimit -n, or LimitNOFILE of systemd)",
        limit.rlim_cur, kWanted);
  }
}

void log_discovered_settings(const config::Values& values) {
  for (const auto& [name, entry] : values.explicit_values())
    if (entry.origin.source == config::Source::kMachine)
      spdlog::info("{} is {} (from {})", name, entry.value, entry.origin.where);
}

// Applies what may change while the process runs, and logs what needs a restart.
void reload(const DaemonArguments& arguments, const config::Values& started, broker::Broker& broker,
            AdminPort& admin_port) {
  const auto loaded = load(arguments, sources_of(arguments));
  if (!loaded.errors.empty()) {
    spdlog::error("the configuration is invalid and was not reloaded:\n{}", config::describe(loaded.errors));
    return broker.note_refused_reload();
  }
  const auto changes = config::changes_between(started, loaded.values);
  spdlog::set_level(spdlog::level::from_str(loaded.values.get_string("logging.level")));
  broker.reload(loaded.declarations);
  broker.reload(loaded.values);
  admin_port.reload(loaded.values);
  spdlog::info(
      "configuration reloaded; changed since start: {}",
      changes.reloadable.empty() ? "nothing" : fmt::format("{}", fmt::join(changes.reloadable, ", ")));
  for (const auto& name : changes.need_restart)
    spdlog::warn("{} changed; the new value takes effect at the next start", name);
}

void choose_stores(const config::Values& values, broker::BrokerOptions& options) {
  if (config::archive_store_kind(values).empty()) {
    for (const std::string_view setting : config::kArchiveStoreSettings)
      if (values.is_set(setting))
        spdlog::warn("{}: {} is empty, so nothing is archived", values.origin(setting).where, setting);
    return;
  }
  options.open_archive = [&values](const auto& cancelled) {
    return stores::open_archive(values, cloud::real_surroundings(), cancelled);
  };
  if (!values.get_list("tributary.archive.hourly.hdfs.urls").empty())
    options.open_hourly_store = [&values](NodeId node, const auto& cancelled) {
      return stores::open_hdfs(values, node, cancelled);
    };
  if (!values.get_string("tributary.table.catalog.url").empty())
    options.open_table_catalog = [&values](const auto& cancelled) {
      return stores::open_table_catalog(values, cancelled);
    };
}

int run(const DaemonArguments& arguments, const Loaded& loaded) {
  const config::Values& values = loaded.values;
  const SystemClock clock;
  keep_freed_memory();
  raise_descriptor_limit();
  std::atomic<int> exit_code{0};
  std::promise<void> failure;  // the broker reports only its first fault
  const auto on_fault = [&](const Error& why) {
    spdlog::critical("{}", why.message);
    // The next start finds out whether the damage lasts, because it can fetch the metadata again.
    exit_code = why.code == Errc::kCorruption ? 1 : exit_code_of(why);
    failure.set_value();
    ::kill(::getpid(), SIGTERM);
  };
  broker::BrokerOptions options{&values, &clock, config::detect_machine(config::real_surroundings()),
                                on_fault, say_waiting};
  choose_stores(values, options);
  options.declarations = loaded.declarations;
  options.load_files = [&arguments,
                        sources = sources_of(arguments)](const config::Surroundings& surroundings) {
    Loaded next = tributary::load(arguments, sources, surroundings);
    return config::LoadResult{std::move(next.values), {}, std::move(next.errors)};
  };
  broker::Broker broker(options);
  AdminPort admin_port(broker, clock, values);
  if (Status bound = admin_port.start(values); !bound) {
    spdlog::critical("{}", bound.error().message);
    return exit_code_of(bound.error());
  }
  Signals signals([&] { broker.cancel_start(); });
  if (Status started = broker.start(); !started) {
    if (started.error().code == Errc::kCancelled) {
      spdlog::info("stopped during startup; log recovery resumes on the next start");
      return exit_code;
    }
    spdlog::critical("{}", started.error().message);
    return exit_code_of(started.error());
  }
  spdlog::info("tributaryd {} ready", build_version());
  if (sources_of(arguments).has_kafka_variables)
    spdlog::info(
        "for tools that wait for Kafka's log: [KafkaServer id={}] started, Kafka Server started, "
        "Transitioning from RECOVERY to RUNNING",
        raw(broker.node_id()));
  say_ready(arguments.ready_fd);
  signals.wait_for_stop([&] { reload(arguments, values, broker, admin_port); }, release_gaps_in_heaps);
  wait_for_safe_stop(broker, std::chrono::milliseconds(values.get_long("safe.shutdown.timeout.ms")),
                     failure.get_future());
  if (values.get_long("safe.shutdown.timeout.ms") > 0) end_if_hung(broker);
  spdlog::info("stopping");
  const Status closed = broker.stop();
  admin_port.stop();
  spdlog::info("stopped");
  if (!closed && exit_code == 0) return 1;
  return exit_code;
}

// Returns the exit code.
int print_result(std::string_view text) { return print_whole(text) ? 0 : 1; }

// Checks the directory of --adopt-check. If log.dirs does not contain it, the directory replaces log.dirs.
int check_adoption(const DaemonArguments& arguments) {
  config::Sources sources = sources_of(arguments);
  std::string directory = std::filesystem::absolute(arguments.adopt_check).lexically_normal();
  if (directory.size() > 1 && directory.ends_with('/')) directory.pop_back();
  auto loaded = load(arguments, sources);
  const auto named = config::log_dirs(loaded.values);
  if (std::find(named.begin(), named.end(), directory) == named.end()) {
    sources.overrides.push_back("log.dirs=" + directory);
    loaded = load(arguments, sources);
  }
  std::string text;
  for (const auto& warning : loaded.warnings) text += fmt::format("{:<14}{}\n", "setting", warning);
  for (const auto& error : loaded.errors)
    text += fmt::format("{:<14}{}: {}\n", "refused", error.where, error.text);
  const SystemClock clock;
  const auto check = broker::check_adoption(loaded.values, clock);
  const int printed = print_result(text + check.text);
  return check.accepted && loaded.errors.empty() ? printed : config::kExitConfigError;
}

int rebuild_quorum(const config::Values& values, bool dry_run) {
  const auto report = broker::rebuild_quorum(values, SystemClock(), dry_run);
  const int printed = print_result(report.text);
  if (report.outcome) return printed;
  print_error(fmt::format("tributaryd: cannot rebuild the quorum: {}\n", report.outcome.error().message));
  return exit_code_of(report.outcome.error());
}

int configure_and_run(const DaemonArguments& arguments) {
  if (arguments.version || arguments.help) {
    const bool is_printed =
        print_whole(arguments.version ? fmt::format("{}\n", build_version()) : config::daemon_help());
    return is_printed ? 0 : config::kExitConfigError;
  }
  if (arguments.print_defaults) return print_result(config::print_defaults());
  if (arguments.print_docs) return print_result(config::config_docs_markdown());
  if (arguments.print_protocol) return print_result(broker::protocol_docs_markdown());
  if (!arguments.adopt_check.empty()) return check_adoption(arguments);
  auto loaded = load(arguments, sources_of(arguments));
  if (!loaded.errors.empty()) {
    print_error(fmt::format("tributaryd: configuration error\n{}", config::describe(loaded.errors)));
    return config::kExitConfigError;
  }
  if (arguments.check_config) {
    for (const auto& warning : loaded.warnings) print_error(fmt::format("warning: {}\n", warning));
    return print_result("configuration is valid\n");
  }
  if (arguments.rebuild_quorum) return rebuild_quorum(loaded.values, arguments.dry_run);
  if (const Status located = config::locate(loaded.values, real_neighbours()); !located) {
    print_error(fmt::format("tributaryd: {}\n", located.error().message));
    return exit_code_of(located.error());
  }
  set_up_logging(loaded.values);
  log_discovered_settings(loaded.values);
  for (const auto& warning : loaded.warnings) spdlog::warn("{}", warning);
  return run(arguments, loaded);
}

}  // namespace
}  // namespace tributary

int main(int argc, char** argv) {
  tributary::reserve_standard_streams();
  tributary::block_signals();
  ::umask(::umask(0) | S_IRWXO);  // also for the files that libraries create
  const auto arguments = tributary::config::parse_daemon_arguments({argv + 1, argv + argc});
  if (arguments) return tributary::configure_and_run(*arguments);
  tributary::print_error(arguments.error().message + "\nRun with --help for more information.\n");
  return tributary::config::kExitConfigError;
}
