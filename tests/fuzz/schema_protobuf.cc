// A Protobuf schema and a record may hold any bytes. The input is the schema as text or as a descriptor, the
// byte 0xff, and the record as bytes or as JSON.
#include "checked_columns.h"
#include "tributary/base/assert.h"
#include "tributary/base/json.h"
#include "tributary/base/text.h"
#include "tributary/schema/schema.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  using namespace tributary::schema;
  const std::string_view input = as_text(ByteView(data, size)), text = input.substr(0, input.find('\xff'));
  const std::string_view record = input.substr(std::min(size, text.size() + 1));
  auto schema = parse(Type::kProtobuf, text, {});
  if (!schema) schema = parse(Type::kProtobuf, to_base64(text), {});
  if (!schema) return 0;
  const std::string printed = (*schema)->print(Form::kPlain);
  const SchemaPtr again = parse(Type::kProtobuf, printed, {}).value();
  TRIBUTARY_ASSERT(again->print(Form::kPlain) == printed && again->why_cannot_read(**schema).value().empty());
  std::vector<uint8_t> bytes;
  if (!again->from_json(record, "", bytes)) bytes.assign(record.begin(), record.end());
  std::string json;
  if (again->to_json(bytes, json)) TRIBUTARY_ASSERT(!read_json(json).is_discarded());
  check_columns(*again, bytes);
  return 0;
}
