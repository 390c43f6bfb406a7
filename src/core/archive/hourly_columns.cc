#include "tributary/archive/hourly_columns.h"

#include <fmt/format.h>

#include "tributary/formats/row_format.h"
#include "tributary/schema/seeker.h"

namespace tributary::archive {
namespace {

std::string columns_key(const PartitionAddress& address) {
  return fmt::format("{}/{}/{}/columns-{}", address.cluster_id, address.topic, address.topic_id.to_string(),
                     address.partition);
}

Result<formats::ValueSchema> if_usable(Result<formats::ValueSchema> columns, const HourlyOptions& options) {
  if (columns) TRIBUTARY_TRY(formats::RowFormat::make(options.format, options.codec, &*columns));
  return columns;
}

}  // namespace

// Whoever makes the files reports a batch that cannot be read.
Status RegisteredColumns::find(std::string_view topic, ByteView batches, const HourlyOptions& options) {
  std::vector<uint8_t> inflated;
  while (const auto batch = wire::BatchView::parse(batches)) {
    batches = batches.subspan(batch->size());
    const auto plain = wire::plain_records(*batch, inflated, options.batch_limit);
    if (batch->is_control() || !plain) continue;
    wire::RecordIterator records(*plain, batch->record_count());
    while (const auto record = records.next()) TRIBUTARY_TRY(look_at(*record, topic, *options.catalog));
  }
  for (auto& [key, layout] : layouts_) {
    if (!layout.is_used) continue;
    if (const Status merged = merge(layout, options); !merged) leave_out(key.first, merged.error());
  }
  return {};
}

Status RegisteredColumns::look_at(const wire::RecordView& record, std::string_view topic,
                                  schema::Catalog& catalog) {
  const auto framed = schema::unframe(record, schema::Part::kValue);
  if (!framed) return {};
  auto known = schemas_.find(framed->schema);
  if (known == schemas_.end()) {
    if (schemas_.size() == kMostSchemas) return pass_over(framed->schema);
    const auto found = catalog.find(framed->schema, schema::subject_of(topic, schema::Part::kValue));
    if (!found && !schema::is_verdict(found.error()))
      return fail(Errc::kBusy, fmt::format("they wait for the schema {}: {}", schema::to_text(framed->schema),
                                           found.error().message));
    known = schemas_.emplace(framed->schema, found.value_or(nullptr)).first;
  }
  const schema::SchemaPtr& schema = known->second;
  if (!schema) return {};
  const ByteView data = framed->data(joined_);
  const LayoutKey key{framed->schema, schema->message_of(data)};
  auto layout = layouts_.find(key);
  if (layout == layouts_.end()) {
    if (layouts_.size() == kMostSchemas) return pass_over(framed->schema);
    auto columns = schema->columns(data).and_then(formats::ValueSchema::read_rows);
    if (!columns && columns.error().code != Errc::kCorruption) leave_out(key.first, columns.error());
    auto shared = columns ? std::make_shared<const formats::ValueSchema>(std::move(*columns)) : nullptr;
    layout = layouts_.emplace(key, Layout{schema, std::move(shared)}).first;
  }
  // Binary values can begin like an id by chance.
  if (!layout->second.is_used && layout->second.columns)
    layout->second.is_used = read(layout->second, data).has_value();
  return {};
}

std::optional<ByteView> RegisteredColumns::read(const Layout& layout, ByteView data) {
  if (layout.schema->type() == schema::Type::kAvro)
    return layout.schema->seeker()->fits(data) ? std::optional(data) : std::nullopt;
  json_.clear();
  encoded_.clear();
  const bool fits =
      layout.schema->to_json(data, json_) && encoder_.encode(as_bytes(json_), *layout.columns, encoded_);
  return fits ? std::optional<ByteView>(encoded_) : std::nullopt;
}

// A layout is left out if the files could not have it beside those with lower ids.
Status RegisteredColumns::merge(Layout& layout, const HourlyOptions& options) {
  TRIBUTARY_ASSIGN(formats::MergedColumns wider, merged_.with(layout.columns));
  TRIBUTARY_ASSIGN(schema_, if_usable(wider.schema(), options));
  layout.source = merged_.sources();
  merged_ = std::move(wider);
  return {};
}

void RegisteredColumns::leave_out(const schema::SchemaName& name, const Error& why) {
  if (warning_.empty())
    warning_ = fmt::format("values with the schema {} get no typed fields: {:.500}", schema::to_text(name),
                           why.message);
}

Status RegisteredColumns::pass_over(const schema::SchemaName& name) {
  leave_out(name, {Errc::kTooLarge, "the records name too many schemas"});
  return {};
}

Status RegisteredColumns::recall(ObjectStore& store, const PartitionAddress& address,
                                 const HourlyOptions& options) {
  if (schema_) return {};
  const auto text = store.get(columns_key(address), 0, UINT64_MAX);
  if (!text) return text.error().code == Errc::kNotFound ? Status{} : tl::unexpected(text.error());
  auto columns = if_usable(formats::ValueSchema::read(as_text(*text)), options);
  if (columns) schema_ = std::move(*columns);  // the format may be another one by now
  return {};
}

Status RegisteredColumns::note(ObjectStore& store, const PartitionAddress& address) const {
  if (merged_.sources() == 0) return {};
  const Status stored = store.put_new(columns_key(address), as_bytes(schema_->text));
  return !stored && stored.error().code == Errc::kExists ? Status{} : stored;
}

bool RegisteredColumns::encode(const wire::RecordView& record, std::vector<uint8_t>& out) {
  const auto framed = schema::unframe(record, schema::Part::kValue);
  const auto known = framed ? schemas_.find(framed->schema) : schemas_.end();
  if (known == schemas_.end() || !known->second) return false;
  const ByteView data = framed->data(joined_);
  const auto layout = layouts_.find({framed->schema, known->second->message_of(data)});
  if (layout == layouts_.end() || !layout->second.source) return false;
  const std::optional<ByteView> value = read(layout->second, data);
  return value && merged_.convert(*layout->second.source, *value, out);
}

}  // namespace tributary::archive
