// A list of columns in the bucket may hold any bytes: they give columns or an error, never a crash. A list
// that is accepted can be written again, and can take a further schema.
#include "tributary/base/assert.h"
#include "tributary/formats/merged_columns.h"
#include "tributary/formats/row_format.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  using namespace formats;
  auto names = ColumnNames::parse(as_text({data, size}));
  if (!names) return 0;
  TRIBUTARY_ASSERT(ColumnNames::parse(names->to_json()).value().to_json() == names->to_json());
  if (const auto all = MergedColumns::all_of(*names).schema())
    (void)RowFormat::make(FileFormat::kParquet, AvroCodec::kNull, &*all);
  auto source = std::make_shared<ValueSchema>();
  const uint32_t number = source->add({ValueSchema::Kind::kLong});
  const uint32_t list = source->add({.kind = ValueSchema::Kind::kArray, .items = {number}});
  source->root = source->add(
      {.kind = ValueSchema::Kind::kRecord, .fields = {{"a", {number}}, {"b", {list}}}, .name = "R"});
  (void)MergedColumns().with(source, *names).and_then(&MergedColumns::schema);
  return 0;
}
