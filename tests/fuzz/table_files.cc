// The files of a table may hold any bytes: they are read or refused, never a crash. Random bytes are seldom a
// file, so the input also becomes the rows of a manifest, and overwrites a part of a good data file.
// An outside catalog responds with it too.
#include "core/table/publication.h"
#include "core/table/row_encoder.h"
#include "tributary/formats/avro_container.h"

namespace {

using namespace tributary;

std::vector<uint8_t> good_data_file(formats::TableFormat& format) {
  wire::BatchBuilder builder({});
  for (int i = 0; i < 40; ++i) builder.append(i % 3, as_bytes(std::to_string(i)), as_bytes("value"));
  const std::vector<uint8_t> bytes = builder.build();
  const wire::BatchView batch = wire::BatchView::parse(bytes).value();
  const auto file = format.open();
  table::RowEncoder encoder("t", nullptr, std::nullopt, {});
  wire::RecordIterator records(batch.payload(), batch.record_count());
  while (const auto record = records.next()) {
    std::vector<uint8_t> row;
    (void)encoder.encode(table::Identity::of(0, batch, *record), LeaderEpoch{0}, *record, row);
    file->add_row(row);
  }
  return std::move(*file).finish();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  (void)table::parse_metadata(as_text({data, size}));
  (void)table::read_published(std::string(as_text({data, size})));
  const std::vector<uint8_t> rows[] = {{data, data + size}};
  const std::vector<uint8_t> manifest = formats::write_avro_file("m", "", {}, rows);
  (void)table::read_manifest(manifest);
  (void)table::read_manifest_list(manifest);
  if (size < 2) return 0;
  static formats::TableFormat format = table::format_of({}, {}).value();
  static const std::vector<uint8_t> good = good_data_file(format);
  std::vector<uint8_t> file = good;
  const size_t at = load_be<uint16_t>(data) % file.size();
  std::copy_n(data + 2, std::min(size - 2, file.size() - at), &file[at]);
  (void)format.open()->add_file(file);
  return 0;
}
