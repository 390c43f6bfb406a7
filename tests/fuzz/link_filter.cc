// The input is a filter, a key and a value, separated by line ends. A record always gets the same verdict.
#include "tributary/base/assert.h"
#include "tributary/link/filter.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  std::string_view value = as_text({data, size});
  const auto take_line = [&] {
    const std::string_view line = value.substr(0, value.find('\n'));
    value.remove_prefix(std::min(value.size(), line.size() + 1));
    return line;
  };
  const std::string_view typed = take_line(), key = take_line();
  wire::BatchBuilder builder({});
  builder.append(0, as_bytes(key), as_bytes(value));
  const std::vector<uint8_t> batch = builder.build();
  const wire::RecordView record =
      wire::RecordIterator(wire::BatchView::parse(batch)->payload(), 1).next().value();
  // Most inputs are no filter, and then only this one reads the record.
  constexpr std::string_view kOfAllKinds =
      R"(contains("ü 1") or key contains "47" or number(key) > 1.00000000000000000001 or number(json("/a")) == 1)";
  link::Filter::Scratch scratch;
  for (const std::string_view text : {typed, kOfAllKinds}) {
    const auto filter = link::Filter::compile(text);
    if (filter)
      TRIBUTARY_ASSERT(filter->evaluate({&record}, scratch) == filter->evaluate({&record}, scratch));
  }
  return 0;
}
