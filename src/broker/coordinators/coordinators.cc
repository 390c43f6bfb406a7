#include "coordinators/coordinators.h"

#include "shard/state_directory.h"

namespace tributary::broker {

Coordinators::Kind::Kind(PartitionService& partitions, const CoordinatorKind& kind)
    : topic(partitions, kind),
      view(partitions, kind, fmt::format("{}/{}s", state_directory(*partitions.node.values), kind.name)) {}

Status Coordinators::check_directories() {
  for (Kind& kind : kinds_) {
    if (!kind.view.kind().is_optional) TRIBUTARY_TRY(kind.view.check_directory());
  }
  return {};
}

Status Coordinators::give_up() {
  for (Kind& kind : kinds_) {
    if (kind.view.kind().is_compacted) TRIBUTARY_TRY(kind.view.give_up());
  }
  return {};
}

void Coordinators::follow(const control::Image& image) {
  for (Kind& kind : kinds_) kind.topic.follow(image);
}

void Coordinators::start() {
  constexpr int64_t kOpenViewAgainMs = 2000;
  node_.every(node_.values->get_long("log.flush.offset.checkpoint.interval.ms"), [this] {
    for (Kind& kind : kinds_) kind.view.flush_soon();
  });
  // A broker that has lost its coordinators to others would never try again by itself, and stay unready.
  node_.every(kOpenViewAgainMs, [this] {
    for (Kind& kind : kinds_) {
      if (!kind.view.fault().empty()) net::post(node_.disk_pool, [&kind] { (void)kind.view.open(); });
    }
  });
}

void Coordinators::finish() {
  for (auto& [topic, view] : kinds_) {
    if (const Status written = view.finish(); !written)
      spdlog::warn("cannot write the {} cache, the next start reads the {}s from the log: {}",
                   view.kind().subject, view.kind().name, written.error().message);
  }
}

// After a crash, a view that is behind what was cleaned would have to be built anew.
void Coordinators::on_cleaned(std::string_view topic) {
  for (Kind& kind : kinds_) {
    if (kind.view.kind().topic == topic) kind.view.flush_soon();
  }
}

bool Coordinators::has_closed_view() const {
  return std::ranges::any_of(
      kinds_, [](const Kind& kind) { return !kind.view.opened() && !kind.view.fault().empty(); });
}

std::string Coordinators::fault() const {
  std::string text;
  for (const auto& [topic, view] : kinds_) {
    const std::string fault = view.fault();
    if (fault.empty()) continue;
    if (!view.opened()) return fmt::format("without {}s: {}", view.kind().subject, fault);
    // Coordinators live on without writing the cache; the next start reads more of the log.
    text = fmt::format("cannot write the {} cache: {}", view.kind().subject, fault);
  }
  return text;
}

void Coordinators::drop_handlers() {
  for (Kind& kind : kinds_) kind.topic.drop_handlers();
}

}  // namespace tributary::broker
