// Two JSON Schemas and a document may hold any bytes. The input has one in each line.
#include "checked_columns.h"
#include "tributary/base/assert.h"
#include "tributary/base/text.h"
#include "tributary/schema/schema.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  using namespace tributary::schema;
  std::vector<std::string> lines = split(as_text(ByteView(data, size)), '\n');
  lines.resize(3, "{}");
  const auto writer = parse(Type::kJson, lines[0], {});
  if (!writer) return 0;
  for (const Form form : {Form::kPlain, Form::kNormalized}) {
    const std::string printed = (*writer)->print(form);
    TRIBUTARY_ASSERT(parse(Type::kJson, printed, {}).value()->print(form) == printed);
  }
  if (const auto reader = parse(Type::kJson, lines[1], {{"writer", *writer}}))
    (void)(*reader)->why_cannot_read(**writer);
  std::vector<uint8_t> bytes;
  std::string json;
  (void)(*writer)->from_json(lines[2], "", bytes);
  (void)(*writer)->to_json(as_bytes(lines[2]), json);
  check_columns(**writer, as_bytes(lines[2]));
  return 0;
}
