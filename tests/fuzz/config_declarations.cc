// Any text below a section of declarations gives declarations or errors. The first byte chooses the section.
#include "tributary/config/declarations.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  constexpr const char* kStarts[] = {
      "topics:\n t: ", "topics:\n t:\n  config: ", "users:\n u:\n  password: ",
      "acls:\n- principal: User:a\n  topic: t\n  operations: ", "quotas:\n- user: a\n  producer_byte_rate: "};
  if (size == 0) return 0;
  const std::string text = kStarts[data[0] % std::size(kStarts)] + std::string(data + 1, data + size);
  const config::Surroundings surroundings{[&](const std::string&) -> Result<std::string> { return text; },
                                          [](const std::string& name) { return std::optional(name); }};
  static_cast<void>(config::load_declarations({"f"}, surroundings));
  return 0;
}
