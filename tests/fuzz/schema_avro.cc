// The input is an Avro schema, a zero byte, and a value: in binary, and as JSON. What is printed can be
// parsed, what is decoded is JSON, and the seeker refuses the same data as the decoder. Merged columns keep
// it valid.
#include <simdjson.h>

#include "checked_columns.h"
#include "tributary/schema/schema.h"
#include "tributary/schema/seeker.h"

namespace {

using namespace tributary;

void check_value(const schema::Schema& avro, ByteView data) {
  std::string json;
  const Status status = avro.to_json(data, json);
  if (!status && status.error().code == Errc::kTooLarge) return;
  TRIBUTARY_ASSERT(avro.seeker()->fits(data) == status.has_value());
  if (!status) return;
  simdjson::dom::parser parser;
  TRIBUTARY_ASSERT(parser.parse(json).error() == simdjson::SUCCESS);
  check_columns(avro, data);
  std::forward_list<std::string> texts;
  const std::string path[] = {"a", "0", "b"};
  for (size_t steps = 0; steps <= std::size(path); ++steps) avro.seeker()->seek(data, {path, steps}, texts);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view input = as_text({data, size}), text = input.substr(0, input.find('\0'));
  const std::string_view value = input.substr(std::min(size, text.size() + 1));
  const auto parsed = schema::parse(schema::Type::kAvro, text, {});
  if (!parsed) return 0;
  const schema::Schema& avro = **parsed;
  TRIBUTARY_ASSERT(schema::parse(schema::Type::kAvro, avro.print(schema::Form::kPlain), {}).has_value());
  if (const auto other = schema::parse(schema::Type::kAvro, value, {})) (void)avro.why_cannot_read(**other);
  check_value(avro, as_bytes(value));
  std::vector<uint8_t> encoded;
  if (avro.from_json(value, "", encoded)) check_value(avro, encoded);
  return 0;
}
