#include "security/certificate_watch.h"

#include <spdlog/spdlog.h>

#include "shard/health_report.h"
#include "tributary/transport/tls_checks.h"

namespace tributary::broker {
namespace {

using transport::ReloadableTls;

// A file is read when it has stayed the same for one interval.
constexpr std::chrono::milliseconds kStoreInterval{500}, kLongestHurry{250};

HealthProblem expiry_problem(const transport::CertificateInUse& certificate, std::string text,
                             TimestampMs now) {
  const bool has_expired = certificate.expires <= now;
  return {has_expired ? "certificate_expired" : "certificate_expires",
          fmt::format("{} {}", certificate.source, certificate.serial), std::move(text),
          has_expired && certificate.is_leaf ? HealthProblem::Severity::kUnhealthy
                                             : HealthProblem::Severity::kWarning};
}

}  // namespace

CertificateWatch::CertificateWatch(HealthProblems& problems, JobPool& pool)
    : problems_(problems), job_(pool, [this] { run(); }) {}

void CertificateWatch::hurry() {
  Lock lock(mutex_);
  const uint64_t own = ++asked_;
  job_.run_now();
  changed_.wait_for(lock, kLongestHurry, [&]() REQUIRES(mutex_) { return answered_ >= own; });
}

void CertificateWatch::add(const std::shared_ptr<ReloadableTls>& tls, const std::string& listener) {
  const Lock lock(mutex_);
  std::erase_if(watched_, [](const auto& one) { return one.first.expired(); });
  watched_.emplace_back(tls, listener);
  job_.run_after(kStoreInterval);
}

std::vector<std::pair<std::shared_ptr<ReloadableTls>, std::string>> CertificateWatch::in_use() const {
  std::vector<std::pair<std::shared_ptr<ReloadableTls>, std::string>> all;
  const Lock lock(mutex_);
  for (const auto& [one, listener] : watched_) {
    if (auto tls = one.lock()) all.emplace_back(std::move(tls), listener);
  }
  return all;
}

void CertificateWatch::run() {
  Lock lock(mutex_);
  const uint64_t asked = asked_;
  lock.unlock();
  look();
  lock.lock();
  answered_ = asked;
  changed_.notify_all();
  if (!watched_.empty()) job_.run_after(kStoreInterval);
}

// A listener and the node's connections to it have the same name, and count once.
void CertificateWatch::look() {
  const TimestampMs now = clock_.wall_ms();
  Problems found;
  const auto note = [&](const HealthProblem& problem) {
    found.try_emplace({problem.kind, problem.subject}, problem);
  };
  std::set<std::string> reloaded, failed;
  for (const auto& [tls, listener] : in_use()) {
    const Result<bool> refreshed = tls->refresh(now);
    const std::string name = tls->name();
    if (!refreshed || *refreshed) (refreshed ? reloaded : failed).insert(name);
    if (const auto failure = tls->failure()) {
      note({"certificate_reload", name,
            fmt::format("cannot reload the certificates of {}, so the old ones stay in use: {}", name,
                        *failure),
            HealthProblem::Severity::kWarning});
    }
    for (const transport::CertificateInUse& certificate : tls->certificates()) {
      if (auto text = transport::expiry_warning(certificate, now))
        note(expiry_problem(certificate, *std::move(text), now));
    }
    if (const std::string why = listener.empty() ? "" : tls->why_closed(now); !why.empty())
      note({std::string(kAdmitsNobody), listener + " certificates",
            fmt::format("listener {} rejects all clients, because {}", listener, why)});
  }
  for (const std::string& name : reloaded) spdlog::info("reloaded the certificates of {}", name);
  reloads_.add(reloaded.size());
  failed_reloads_.add(failed.size());
  publish(std::move(found));
}

void CertificateWatch::publish(Problems found) {
  for (const auto& [key, problem] : raised_) {
    const auto same = found.find(key);
    if (same == found.end()) {
      problems_.clear(problem.kind, problem.subject);
    } else if (same->second.text != problem.text) {
      spdlog::warn("{}", same->second.text);  // raise() only logs the first text
    }
  }
  for (const auto& [key, problem] : found) {
    problems_.raise(problem);
    if (!raised_.contains(key)) changed_problems_.add();
  }
  raised_ = std::move(found);
}

void CertificateWatch::report(MetricSink& sink) const {
  std::set<transport::CertificateInUse> certificates;
  for (const auto& [tls, listener] : in_use()) {
    for (auto& certificate : tls->certificates()) certificates.insert(std::move(certificate));
  }
  for (const auto& [source, subject, serial, expires, is_own, is_leaf] : certificates) {
    sink.gauge(
        "tributary_tls_certificate_expiry_timestamp_seconds", "When a certificate in use expires.",
        {{"store", is_own ? "key" : "trust"}, {"source", source}, {"subject", subject}, {"serial", serial}},
        static_cast<double>(expires) / 1000);
  }
  sink.counter("tributary_tls_reloads_total", "Reloads of key stores and trust stores.", {},
               static_cast<double>(reloads_.value()));
  sink.counter("tributary_tls_failed_reloads_total",
               "Failed reloads of key stores and trust stores. The previous certificates stay in use.", {},
               static_cast<double>(failed_reloads_.value()));
}

}  // namespace tributary::broker
