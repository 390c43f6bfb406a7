// Any text gives errors, or a description that can be rendered.
#include "tributary/platform/render.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary::platform;
  const auto description = parse_description("f", {reinterpret_cast<const char*>(data), size});
  if (description) static_cast<void>(render(*description));
  return 0;
}
