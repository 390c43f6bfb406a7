// A file in the bucket may hold any bytes: they give rows or an error, never a crash. Random bytes are seldom
// a file, so the input also overwrites a part of a good one.
#include "tributary/formats/row_format.h"
#include "tributary/formats/row_places.h"
#include "tributary/formats/row_writer.h"
#include "tributary/schema/columns.h"

namespace {

using namespace tributary;

std::vector<uint8_t> good_file(formats::FileFormat kind, formats::AvroCodec codec) {
  wire::BatchBuilder builder({});
  for (int i = 0; i < 40; ++i) builder.append(i % 3, std::nullopt, as_bytes("value"));
  const std::vector<uint8_t> bytes = builder.build();
  const wire::BatchView batch = wire::BatchView::parse(bytes).value();
  const auto format = formats::RowFormat::make(kind, codec, nullptr).value();
  const auto file = format->open("t");
  formats::RowWriter writer("t", 0, nullptr);
  wire::RecordIterator records(batch.payload(), batch.record_count());
  while (const auto record = records.next()) {
    std::vector<uint8_t> row;
    writer.write(batch, *record, row);
    file->add_row(row);
  }
  return std::move(*file).finish();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  constexpr size_t kLimit = 1 << 20;
  const auto ignore = [](const formats::RowPlace&) {};
  (void)formats::read_row_places({data, size}, kLimit, schema::read_file_head, ignore);
  if (size < 3) return 0;
  auto file = good_file(static_cast<formats::FileFormat>(data[0] % 2),
                        static_cast<formats::AvroCodec>(data[0] / 2 % 4));
  const size_t at = load_be<uint16_t>(data + 1) % file.size();
  std::copy_n(data + 3, std::min(size - 3, file.size() - at), &file[at]);
  (void)formats::read_row_places(file, kLimit, schema::read_file_head, ignore);
  (void)formats::without_rows(file, "t", kLimit, schema::read_file_head,
                              [](const formats::RowContent& row) { return row.offset % 2 == 0; });
  return 0;
}
