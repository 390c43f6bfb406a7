#include "shard/audit_log.h"

#include <spdlog/sinks/sink.h>
#include <spdlog/spdlog.h>

#include "tributary/net/executors.h"

#include "tributary/security/rule_text.h"

namespace tributary::broker {
namespace {

using security::shown;

uint64_t with_text(uint64_t hash, std::string_view text) {
  return hash * 0x9E3779B97F4A7C15 + std::hash<std::string_view>{}(text);
}

// Goes past the logger, so that a client that may change the log level cannot hide what it does next.
void write_audit_line(spdlog::level::level_enum level, std::string_view text) {
  spdlog::logger& logger = *spdlog::default_logger_raw();
  if (logger.level() == spdlog::level::off) return;
  const std::string line = fmt::format("audit: {}", text);
  for (const auto& sink : logger.sinks()) {
    sink->log(spdlog::details::log_msg(logger.name(), level, line));
    sink->flush();
  }
}

std::string next_step(const AuditLog::Attempt& attempt, const security::Decision& decision) {
  using Reason = security::Decision::Reason;
  const std::string& principal = attempt.caller.principal.text;
  if (attempt.operation == security::AclOperation::kClusterAction)
    return "; if this is a node: " + locked_out_text(shown(principal));
  if (decision.reason == Reason::kRulesNotLoaded)
    return "; until the ACLs are loaded, only super users are served";
  if (decision.rule != nullptr) return "; this ACL denies it: " + to_text(*decision.rule);
  if (attempt.operation == security::AclOperation::kIdempotentWrite)
    return "; WRITE on any topic is also sufficient";
  const std::string command = granting_command(principal, attempt.operation, attempt.resource);
  if (command.empty()) return "";
  // The first rule closes the resource, also for what else this user does with it.
  return "; to allow it: " + command + (decision.allowed ? " --as-used" : "");
}

}  // namespace

uint64_t hash_of(const security::Caller& caller) {
  return with_text(with_text(0, caller.principal.text), caller.host);
}

std::string locked_out_text(std::string_view principal) {
  return fmt::format("nodes authenticate as {}, which is not in super.users (a list separated by semicolons)",
                     principal);
}

bool LineLimit::admits(uint64_t caller, uint64_t event, int64_t now_ms) {
  constexpr int64_t kCostForCallerMs = 1000, kCostForAllMs = 50, kCreditMs = 10'000;
  std::atomic<uint64_t>& slot = events_[event % kEvents];
  const uint64_t known = slot.load(std::memory_order_relaxed), mark = event >> 32;
  if (known >> 32 == mark && now_ms / 1000 < static_cast<uint32_t>(known)) return false;
  const Lock lock(mutex_);
  int64_t& spent_by_caller_ms = spent_by_caller_ms_[caller % kCallers];
  if (std::max(spent_by_caller_ms, spent_ms_) >= now_ms + kCreditMs) return false;
  spent_by_caller_ms = std::max(spent_by_caller_ms, now_ms) + kCostForCallerMs;
  spent_ms_ = std::max(spent_ms_, now_ms) + kCostForAllMs;
  slot.store(mark << 32 | static_cast<uint32_t>(now_ms / 1000 + repeat_after_s_), std::memory_order_relaxed);
  return true;
}

void AuditLog::note_decision(const Attempt& attempt, const security::Decision& decision) {
  (decision.allowed ? allowed_by_default_ : denials_).add();
  const uint64_t caller = hash_of(attempt.caller);
  const auto kind =
      static_cast<uint64_t>(attempt.operation) << 8 | static_cast<uint64_t>(attempt.resource.type);
  LineLimit& limit = decision.allowed ? default_lines_ : denial_lines_;
  if (!limit.admits(caller, with_text(caller + kind, attempt.resource.name),
                    clock_.monotonic_ns() / 1'000'000)) {
    if (!decision.allowed) leave_out();
    return;
  }
  if (decision.allowed) keep_open_use(attempt);
  write_audit_line(
      spdlog::level::warn,
      fmt::format("{} {} from {}: {} lacks {} on {}{}",
                  decision.allowed ? "only allow.everyone.if.no.acl.found allows" : "denied",
                  wire::api_name(attempt.api), attempt.caller.host, shown(attempt.caller.principal.text),
                  name_of(attempt.operation), to_text(attempt.resource), next_step(attempt, decision)));
}

void AuditLog::keep_open_use(const Attempt& attempt) {
  constexpr size_t kLongestNames = 1000;
  const std::string& principal = attempt.caller.principal.text;
  const Lock lock(mutex_);
  if (open_uses_.size() >= kMostOpenUses || principal.size() + attempt.resource.name.size() > kLongestNames)
    return;
  open_uses_.insert({attempt.resource.type, std::string(attempt.resource.name),
                     security::AclPattern::kLiteral, principal, attempt.caller.host, attempt.operation,
                     security::AclPermission::kAllow});
}

std::vector<security::Rule> AuditLog::open_uses() const {
  const Lock lock(mutex_);
  return {open_uses_.begin(), open_uses_.end()};
}

void AuditLog::leave_out() {
  constexpr std::chrono::seconds kCountAfter{5};
  if (left_out_.fetch_add(1) > 0) return;
  net::post_after(control_, kCountAfter, [this] {
    write_audit_line(
        spdlog::level::warn,
        fmt::format("{} more denials were not logged, because they are repeated or exceed the rate limit",
                    left_out_.exchange(0)));
  });
}

void AuditLog::note_changes(const security::Caller* caller, std::string_view client_id,
                            const std::vector<std::string>& changes) {
  if (changes.empty()) return;
  const std::string who =
      caller == nullptr
          ? "this node"
          : fmt::format("{} from {} (client id {}{})", shown(caller->principal.text), caller->host,
                        shown(client_id), caller->principal.by_token ? ", by a token" : "");
  for (const std::string& change : changes)
    write_audit_line(spdlog::level::info, fmt::format("{} {}", who, change));
}

void AuditLog::report(MetricSink& sink) const {
  sink.counter("tributary_acl_denials_total", "Operations denied by ACLs; the audit log lists them.", {},
               static_cast<double>(denials_.value()));
  sink.counter(
      "tributary_acl_allowed_by_default_total",
      "Operations that would be denied without allow.everyone.if.no.acl.found; the audit log lists them.", {},
      static_cast<double>(allowed_by_default_.value()));
}

}  // namespace tributary::broker
