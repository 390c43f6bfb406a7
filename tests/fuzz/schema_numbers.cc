// Setting the long numbers of a text aside keeps valid JSON valid and invalid JSON invalid, as another parser
// judges.
#include "tributary/base/assert.h"
#include "tributary/base/json.h"
#include "tributary/formats/json_numbers.h"
#include "tributary/schema/numbers.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  const std::string_view text = as_text({data, size});
  std::vector<std::string_view> numbers;
  const bool is_valid = nlohmann::json::accept(formats::set_numbers_aside(text, numbers));
  // That parser refuses numbers beyond the range of a double.
  if (!formats::may_have_long_numbers(text)) TRIBUTARY_ASSERT(is_valid == nlohmann::json::accept(text));
  for (const std::string_view number : numbers) {
    TRIBUTARY_ASSERT(schema::number_of_text(number).index() != 0);
    TRIBUTARY_ASSERT(schema::compare_numbers(number, numbers[0]) ==
                     (0 <=> schema::compare_numbers(numbers[0], number)));
  }
  return 0;
}
