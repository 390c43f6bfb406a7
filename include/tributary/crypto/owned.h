// Owns an object of a C library, such as OpenSSL.
#pragma once
#include <memory>

namespace tributary::crypto {

template <auto Free>
struct Freeing {
  void operator()(auto* object) const { Free(object); }
};
template <typename T, auto Free>
using Owned = std::unique_ptr<T, Freeing<Free>>;

}  // namespace tributary::crypto
