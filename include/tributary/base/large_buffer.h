// A buffer that is used again and again must not keep the size of the largest record that it ever held.
#pragma once
#include <vector>

namespace tributary {

template <typename Element>
void free_if_large(std::vector<Element>& buffer) {
  constexpr size_t kMostKeptBytes = 4 << 20;
  if (buffer.capacity() * sizeof(Element) > kMostKeptBytes) buffer = std::vector<Element>();
}

}  // namespace tributary
