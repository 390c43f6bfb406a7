// Any records load or are skipped, and any request about them gets a reply whose records load. The input has
// lines: those of a key and a value, until an empty one; then of a method with a path, and of a body.
#include "tributary/base/assert.h"
#include "tributary/base/text.h"
#include "tributary/schema/rest.h"

namespace {

using namespace tributary;

struct AllRights final : schema::Rights {
  bool has(schema::Right, std::string_view) const override { return true; }
  std::string deny(schema::Right, std::string_view) const override { return {}; }
};

std::string_view take_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(line.size() + 1, text.size()));
  return line;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  std::string_view rest = as_text(ByteView{data, size});
  schema::Store store;
  schema::ParseCache cache;
  Offset offset = 0;
  for (std::string_view key; !(key = take_line(rest)).empty(); ++offset) {
    const std::string_view value = take_line(rest);
    for (const char* link : {"", "eu"}) std::ignore = store.apply(link, offset, key, value);
  }
  while (!rest.empty()) {
    std::vector<std::string> path = split(take_line(rest), '/');
    if (path.empty()) continue;
    schema::Request request{path.front(), {path.begin() + 1, path.end()}, {}, take_line(rest)};
    if (path.size() % 2 == rest.size() % 2)
      request.query = {{"permanent", "true"}, {"normalize", "true"}, {"format", "resolved"}};
    for (const auto& [key, value] : schema::answer(request, AllRights(), {}, store, "topic", cache).records)
      TRIBUTARY_ASSERT(store.apply("", offset++, key, value).has_value());
  }
  return 0;
}
