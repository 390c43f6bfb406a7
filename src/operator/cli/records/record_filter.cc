#include "records/record_filter.h"

#include <fmt/format.h>

namespace tributary::cli {
namespace {

std::optional<ByteView> optional_bytes(const std::optional<std::string_view>& text) {
  return text ? std::optional(as_bytes(*text)) : std::nullopt;
}

}  // namespace

Status RecordFilter::set(const std::string& typed, ops::Report& report) {
  if (typed.empty()) return {};
  TRIBUTARY_ASSIGN(ops::TypedFilter parsed, ops::parse_typed_filter(typed));
  if (parsed.text != typed) report.note("the filter is read as: " + parsed.text);
  filter_ = std::move(parsed.filter);
  return {};
}

// A filter reads a record in its encoded form, which librdkafka does not give out.
bool RecordFilter::keeps(const RecordView& record) {
  if (!filter_) return true;
  std::vector<wire::Header> headers;
  headers.reserve(record.headers.size());
  for (const auto& [name, value] : record.headers) headers.push_back({name, optional_bytes(value)});
  wire::BatchBuilder builder({});
  builder.append(0, optional_bytes(record.key), optional_bytes(record.value), headers);
  const std::vector<uint8_t> batch = builder.build();
  const wire::RecordView view =
      wire::RecordIterator(ByteView(batch).subspan(wire::kBatchHeaderSize), 1).next().value();
  const link::Verdict verdict =
      filter_->evaluate({&view, record.timestamp, record.partition, record.offset}, scratch_);
  unparsable_ += verdict == link::Verdict::kUnparsable;
  return verdict == link::Verdict::kKeep;
}

void RecordFilter::finish(ops::Report& report) const {
  if (unparsable_ > 0)
    report.note(fmt::format("records left out because their values are not JSON: {}", unparsable_));
}

}  // namespace tributary::cli
