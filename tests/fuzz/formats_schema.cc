// A schema and a value may hold any bytes: they give a file or an error, never a crash. The first line of the
// input is the schema, and the rest is the value.
#include "tributary/base/assert.h"
#include "tributary/formats/row_format.h"
#include "tributary/formats/row_writer.h"
#include "tributary/schema/columns.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  const std::string_view input = as_text(ByteView(data, size)), first = input.substr(0, input.find('\n'));
  auto schema = schema::read_schema_file(first);
  // Most inputs are no record, so they are tried as the type of a field too.
  if (!schema)
    schema = schema::read_schema_file(
        fmt::format(R"({{"type":"record","name":"V","fields":[{{"name":"f","type":{}}}]}})", first));
  if (!schema) return 0;
  TRIBUTARY_ASSERT(schema::read_schema_file(schema->text).value().text == schema->text);
  wire::BatchBuilder builder({});
  const std::string value = fmt::format(R"({{"f":{}}})", input.substr(first.size()));
  builder.append(0, std::nullopt, as_bytes(value));
  const std::vector<uint8_t> bytes = builder.build();
  const wire::BatchView batch = wire::BatchView::parse(bytes).value();
  std::vector<uint8_t> row;
  formats::RowWriter("t", 0, &*schema)
      .write(batch, wire::RecordIterator(batch.payload(), 1).next().value(), row);
  const auto format =
      formats::RowFormat::make(formats::FileFormat::kParquet, formats::AvroCodec::kNull, &*schema);
  if (!format) return 0;
  const auto file = (*format)->open("t");
  file->add_row(row);
  TRIBUTARY_ASSERT(!std::move(*file).finish().empty());
  return 0;
}
