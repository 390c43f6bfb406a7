// Arbitrary keys and values of __transaction_state. What parses says the same when it is written again, and
// so does the record that a coordinator would write next.
#include "core/txn/transitions.h"

using namespace tributary;

namespace {

void check(const txn::Metadata& metadata) {
  const auto again = txn::parse_value(txn::to_record("id", metadata, 2).value.value());
  if (!again || *again != metadata) __builtin_trap();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (const auto id = txn::parse_key({data, size})) {
    const coordinator::Record record = txn::to_record(*id, {}, 2);
    if (txn::parse_key(record.key).value() != *id) __builtin_trap();
  }
  auto metadata = txn::parse_value({data, size});
  if (!metadata) return 0;
  check(*metadata);
  if (metadata->is_prepared()) {
    metadata->partitions.clear();
    check(txn::completed(*metadata, 0));
    return 0;
  }
  const txn::CoordinatorConfig config;
  check(
      std::get<txn::Write>(txn::decide(*metadata, txn::InitProducer{1}, {config, 0, 2, ProducerId{1}})).next);
  return 0;
}
