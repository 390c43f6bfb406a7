#include "tributary/archive/hourly_columns.h"

#include <fmt/format.h>

#include "tributary/formats/row_format.h"
#include "tributary/wire/inflated.h"

namespace tributary::archive {
namespace {

// With more values without a schema, and none with one, the producers do not use the topic's subject.
constexpr size_t kMostStrayValues = 100;

Result<formats::ValueSchema> if_usable(Result<formats::ValueSchema> columns, const HourlyOptions& options) {
  if (columns) TRIBUTARY_TRY(formats::RowFormat::make(options.format, options.codec, &*columns));
  return columns;
}

// `names` changes only if the result is usable.
Result<formats::ValueSchema> widen(formats::MergedColumns& merged, const schema::Columns& source,
                                   formats::ColumnNames* names, const HourlyOptions& options) {
  formats::ColumnNames more = names != nullptr ? *names : formats::ColumnNames();
  TRIBUTARY_ASSIGN(formats::MergedColumns wider, names != nullptr ? merged.with(source.shared_types(), more)
                                                                  : merged.with(source.shared_types()));
  TRIBUTARY_ASSIGN(formats::ValueSchema schema, if_usable(wider.schema(), options));
  merged = std::move(wider);
  if (names != nullptr) *names = std::move(more);
  return schema;
}

tl::unexpected<Error> wait_for_schema(std::string_view name, const Error& why) {
  return fail(Errc::kBusy, fmt::format("waiting for the schema {}: {}", name, why.message));
}

}  // namespace

// If another partition adds columns at the same time, one of the two begins again.
Status RegisteredColumns::find(const HourlyTarget& target, const HourlyTopic& topic, ByteView batches,
                               const HourlyOptions& options) {
  using Value = TopicColumns::Value;
  if (options.values) return look_at(batches, topic.name, options);
  for (;; *this = RegisteredColumns()) {
    TRIBUTARY_ASSIGN(const TopicColumns before, read_topic_columns(target, topic));
    TopicColumns columns = before;
    if (before.value != Value::kUndecided && target.wants_stable_columns(topic.name))
      columns.value = Value::kTyped;
    if (columns.value == Value::kPositional) style_ = schema::ColumnStyle::kPositional;
    TRIBUTARY_TRY(look_at(batches, topic.name, options));
    for (auto& [key, layout] : layouts_) {
      if (!layout.is_used) continue;
      if (const Status merged = merge(layout, columns, options); !merged)
        leave_out(key.first, merged.error());
    }
    if (columns.names.nodes.empty() && !schema_)
      columns.value = before.value;  // the change waits for typed values
    if (columns.value == Value::kUndecided) TRIBUTARY_TRY(decide(columns, topic.name, options));
    if (before.revision == 0 || columns.value != before.value ||
        columns.names.count() > before.names.count()) {
      TRIBUTARY_ASSIGN(const bool is_stored, store_topic_columns(target.store, topic, columns));
      if (!is_stored) continue;
    }
    if (!schema_) stand_in(columns, options);
    if (schema_) schema_->is_beside_bytes = columns.value == Value::kBytes;
    warn_of_new_columns(before, columns);
    return {};
  }
}

// Whoever makes the files reports a batch that cannot be read.
Status RegisteredColumns::look_at(ByteView batches, std::string_view topic, const HourlyOptions& options) {
  while (const auto batch = wire::BatchView::parse(batches)) {
    batches = batches.subspan(batch->size());
    const auto plain = wire::Inflated::of(*batch, {options.batch_limit});
    if (batch->is_control() || !plain) continue;
    wire::RecordIterator records(plain->bytes(), batch->record_count());
    while (const auto record = records.next()) {
      TRIBUTARY_TRY(keys_.look_at(*record, topic, *options.catalog));
      if (!options.values) TRIBUTARY_TRY(look_at(*record, topic, *options.catalog));
    }
  }
  return {};
}

Status RegisteredColumns::look_at(const wire::RecordView& record, std::string_view topic,
                                  schema::Catalog& catalog) {
  if (record.value) ++values_;
  const auto framed = schema::unframe(record, schema::Part::kValue);
  if (!framed) return {};
  const ByteView data = framed->data(joined_);
  Layout* layout = find_layout(framed->schema, data);
  if (layout == nullptr) {
    TRIBUTARY_TRY(add_layout(framed->schema, data, topic, catalog));
    layout = find_layout(framed->schema, data);
  }
  // Binary values can begin like an id by chance.
  if (layout != nullptr && !layout->is_used && layout->columns)
    layout->is_used = layout->columns->fits(data, scratch_);
  return {};
}

RegisteredColumns::Layout* RegisteredColumns::find_layout(const schema::SchemaName& name, ByteView data) {
  if (last_found_ != nullptr && last_found_->first.first == name &&
      last_found_->first.second == last_found_->second.schema->message_of(data))
    return &last_found_->second;
  const auto known = schemas_.find(name);
  if (known == schemas_.end() || !known->second) return nullptr;
  const auto layout = layouts_.find({name, known->second->message_of(data)});
  if (layout == layouts_.end()) return nullptr;
  last_found_ = &*layout;
  return &layout->second;
}

// Adds none if there is no such schema, or if there are too many.
Status RegisteredColumns::add_layout(const schema::SchemaName& name, ByteView data, std::string_view topic,
                                     schema::Catalog& catalog) {
  auto known = schemas_.find(name);
  if (known == schemas_.end()) {
    if (schemas_.size() == kMostSchemas) return pass_over(name);
    const auto found = catalog.find(name, schema::subject_of(topic, schema::Part::kValue));
    if (!found && !schema::is_verdict(found.error()))
      return wait_for_schema(schema::to_text(name), found.error());
    if (!found && found.error().code != Errc::kNotFound) leave_out(name, found.error());
    known = schemas_.emplace(name, found.value_or(nullptr)).first;
  }
  const schema::SchemaPtr& schema = known->second;
  if (!schema) return {};
  if (layouts_.size() == kMostSchemas) return pass_over(name);
  auto columns = schema->columns(data, style_);
  if (!columns && columns.error().code != Errc::kCorruption) leave_out(name, columns.error());
  layouts_.emplace(LayoutKey{name, schema->message_of(data)},
                   Layout{schema, columns ? std::move(*columns) : nullptr});
  return {};
}

// A layout is left out if the files could not have it beside those with lower ids.
Status RegisteredColumns::merge(Layout& layout, TopicColumns& columns, const HourlyOptions& options) {
  const size_t source = merged_.sources();
  TRIBUTARY_ASSIGN(schema_,
                   widen(merged_, *layout.columns,
                         style_ == schema::ColumnStyle::kStable ? &columns.names : nullptr, options));
  layout.source = source;
  return {};
}

// The first files of a topic may have only a few stray values, or only tombstones. Then its subject decides.
Status RegisteredColumns::decide(TopicColumns& columns, std::string_view topic,
                                 const HourlyOptions& options) const {
  if (!schema_ && values_ <= kMostStrayValues) {
    const std::string subject = schema::subject_of(topic, schema::Part::kValue);
    const auto latest = options.catalog->latest(subject);
    if (!latest && !schema::is_verdict(latest.error()))
      return wait_for_schema("of " + subject, latest.error());
    const std::array<uint8_t, 1> first_message = {0};
    formats::MergedColumns unused;
    if (latest)
      if (const auto source = (*latest)->columns(first_message, style_))
        std::ignore = widen(unused, **source, &columns.names, options);
  }
  columns.value = columns.names.nodes.empty() ? TopicColumns::Value::kBytes : TopicColumns::Value::kTyped;
  return {};
}

// Readers fail on a folder in which `value` has fields in one file and is bytes in another. But the format
// may have changed to one that cannot have the columns.
void RegisteredColumns::stand_in(const TopicColumns& columns, const HourlyOptions& options) {
  if (columns.value == TopicColumns::Value::kBytes) return;
  auto schema = if_usable(columns.value == TopicColumns::Value::kPositional
                              ? schema::read_file_head(columns.first_schema)
                              : formats::MergedColumns::all_of(columns.names).schema(),
                          options);
  if (schema) schema_ = std::move(*schema);
}

void RegisteredColumns::warn_of_new_columns(const TopicColumns& before, const TopicColumns& after) {
  if (after.value == TopicColumns::Value::kBytes && before.names.nodes.empty() && !after.names.nodes.empty())
    warnings_.emplace_back(
        "typed fields are in the column typed_value, because earlier files have bytes in the column value");
  for (size_t node = 0; node < before.names.nodes.size(); ++node) {
    const auto &old = before.names.nodes[node].columns, &all = after.names.nodes[node].columns;
    if (before.names.nodes[node].type.kind != formats::ValueSchema::Kind::kRecord || old.size() == all.size())
      continue;
    std::set<std::string_view> fields;
    for (const formats::ColumnNames::Column& column : old) fields.insert(column.field);
    for (const formats::ColumnNames::Column& column : std::span(all).subspan(old.size())) {
      if (fields.contains(column.field))
        warnings_.push_back(
            fmt::format("the field '{:.100}' has a new type, whose values are in the column {:.200}",
                        column.field, column.name));
    }
  }
}

void RegisteredColumns::leave_out(const schema::SchemaName& name, const Error& why) {
  if (warnings_.empty())
    warnings_.push_back(fmt::format("values with the schema {} get no typed fields: {:.500}",
                                    schema::to_text(name), why.message));
}

Status RegisteredColumns::pass_over(const schema::SchemaName& name) {
  leave_out(name, {Errc::kTooLarge, "the records refer to too many schemas"});
  return {};
}

formats::Fit RegisteredColumns::encode(const wire::RecordView& record, std::vector<uint8_t>& out) {
  using formats::Fit;
  const auto framed = schema::unframe(record, schema::Part::kValue);
  if (!framed) return Fit::kNothing;
  const ByteView data = framed->data(joined_);
  const Layout* layout = find_layout(framed->schema, data);
  if (layout == nullptr || !layout->source) return Fit::kNothing;
  const uint64_t incomplete = scratch_.json.incomplete_values();
  const std::optional<ByteView> value = layout->columns->read(data, scratch_);
  bool has_left_out = false;
  if (!value || !merged_.convert(*layout->source, *value, out, &has_left_out)) return Fit::kNothing;
  return has_left_out || scratch_.json.incomplete_values() > incomplete ? Fit::kPart : Fit::kAll;
}

}  // namespace tributary::archive
