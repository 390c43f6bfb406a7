#include "api/fetch_filter.h"

#include <chrono>

#include "tributary/link/filter_batches.h"

namespace tributary::broker {

using std::chrono::steady_clock;

Result<std::shared_ptr<const FetchFilter>> FetchFilter::compile(std::string_view text) {
  const bool is_of_table = text.starts_with(link::kTableFilterPrefix);
  TRIBUTARY_ASSIGN(link::Filter filter,
                   link::Filter::compile(text.substr(is_of_table ? link::kTableFilterPrefix.size() : 0)));
  return std::make_shared<const FetchFilter>(text, std::move(filter), is_of_table);
}

FetchFilter::Outcome FetchFilter::apply(ByteView batches, int32_t partition, size_t inflated_limit,
                                        link::TopicSchemas schemas, FilterProbe& probe) const {
  thread_local link::RecordSelector selector;
  const auto begun = steady_clock::now();
  Outcome left;
  left.kept = link::filter_batches(batches, filter_, partition, inflated_limit, selector, left.batches,
                                   schemas, is_of_table_);
  probe.scanned_bytes.add(batches.size());
  probe.kept_bytes.add(left.kept);
  probe.busy_ns.add(static_cast<uint64_t>(std::chrono::nanoseconds(steady_clock::now() - begun).count()));
  return left;
}

}  // namespace tributary::broker
