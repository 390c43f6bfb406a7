// Gives our answers in the form of AvroAnswers.java. A line of the input has a reader's schema, a writer's
// schema and a record of the writer in base64, between tabs. The fifth answer is the record when it is
// encoded again.
#include <iostream>

#include "tributary/base/text.h"
#include "tributary/schema/schema.h"

namespace {

using namespace tributary;

std::string answers(const std::string& reader_text, const std::string& writer_text,
                    const std::string& record) {
  const auto reader = schema::parse(schema::Type::kAvro, reader_text, {});
  const auto writer = schema::parse(schema::Type::kAvro, writer_text, {});
  std::string verdict = "-", json = "-", encoded = "-";
  if (reader && writer) {
    const auto reasons = (*reader)->why_cannot_read(**writer);
    verdict = reasons ? (reasons->empty() ? "compatible" : "incompatible") : reasons.error().message;
  }
  if (writer && record != "-") {
    std::vector<uint8_t> data;
    json.clear();
    Status status = (*writer)->to_json(as_bytes(from_base64(record).value()), json);
    if (status) status = (*writer)->from_json(json, "", data);
    encoded = status ? to_base64(as_text(data)) : "! " + printable(status.error().message);
  }
  const auto printed = [](const auto& one) { return one ? (*one)->print(schema::Form::kPlain) : "refused"; };
  return printed(reader) + '\t' + printed(writer) + '\t' + verdict + '\t' + json + '\t' + encoded;
}

}  // namespace

int main() {
  std::ios::sync_with_stdio(false);
  std::string reader, writer, record;
  while (std::getline(std::cin, reader, '\t') && std::getline(std::cin, writer, '\t') &&
         std::getline(std::cin, record))
    std::cout << answers(reader, writer, record) << '\n';
}
