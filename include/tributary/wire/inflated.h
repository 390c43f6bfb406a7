// A few compressed kilobytes can hold hundreds of megabytes. So all decompressed data of a process that is
// larger than kOrdinaryBytes shares one budget of memory. Any thread.
#pragma once
#include <functional>
#include <memory>

#include "tributary/wire/record_batch.h"

namespace tributary::wire {

inline constexpr size_t kOrdinaryBytes = 4 << 20;
inline constexpr size_t kCopiesToRewrite = 3;  // the records, those that stay, and room to compress these

// Data that needs more than the whole budget waits until it is alone.
void set_inflation_budget(size_t bytes);
size_t inflated_bytes_in_use();

// How much a network thread decompresses before its other clients get their turn. One thread.
class InflationAllowance {
 public:
  // `renew_later` is called once in each turn in which something is spent.
  explicit InflationAllowance(std::function<void()> renew_later) : renew_later_(std::move(renew_later)) {}

  bool is_spent() const { return spent_ >= kOrdinaryBytes / 2; }
  void spend(size_t bytes) {
    if (spent_ == 0) renew_later_();
    spent_ += bytes + 1;
  }
  void renew() { spent_ = 0; }

 private:
  const std::function<void()> renew_later_;
  size_t spent_ = 0;
};

// What to do with more than kOrdinaryBytes.
enum class IfLarge : uint8_t {
  kWait,      // for the budget; the thread must hold no other Inflated
  kOverdraw,  // for rare work that can neither wait nor move to another thread
  kRefuse,    // with kWouldBlock
};

struct InflateTerms {
  size_t limit = 0;
  IfLarge if_large = IfLarge::kWait;
  size_t copies = 1;  // how many times the caller will have the data in memory
  InflationAllowance* allowance = nullptr;
};

// Holds its share of the budget until it is destroyed, so do not keep it between batches.
class Inflated {
 public:
  Inflated() = default;
  // Both return kTooLarge above the limit, kCorruption for malformed input, and kUnsupported for an unknown
  // codec. Uncompressed data is not copied, and has no limit.
  static Result<Inflated> of(Codec codec, ByteView in, const InflateTerms& terms);
  static Result<Inflated> of(const BatchView& batch, const InflateTerms& terms) {
    return of(Codec(batch.codec_id()), batch.payload(), terms);
  }

  ByteView bytes() const { return bytes_; }

 private:
  struct Buffer;
  struct Release {
    void operator()(Buffer* buffer) const;
  };

  std::unique_ptr<Buffer, Release> buffer_;
  ByteView bytes_;
};

}  // namespace tributary::wire
