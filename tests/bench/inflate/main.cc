// inflate_cost SEGMENT...
// Prints the CPU seconds that it takes only to decompress all batches of these files.
#include <fmt/format.h>

#include <ctime>
#include <fstream>
#include <sstream>

#include "tributary/base/assert.h"
#include "tributary/wire/inflated.h"

int main(int argc, char** argv) {
  using namespace tributary;
  std::clock_t spent = 0;
  for (const char* path : std::span(argv, static_cast<size_t>(argc)).subspan(1)) {
    std::ostringstream file;
    file << std::ifstream(path, std::ios::binary).rdbuf();
    ByteView rest = as_bytes(file.view());
    const std::clock_t begin = std::clock();
    while (const auto batch = wire::BatchView::parse(rest)) {
      TRIBUTARY_ASSERT(wire::Inflated::of(*batch, {.limit = 1 << 30}).has_value());
      rest = rest.subspan(batch->size());
    }
    spent += std::clock() - begin;
  }
  fmt::print("{}\n", static_cast<double>(spent) / CLOCKS_PER_SEC);
}
