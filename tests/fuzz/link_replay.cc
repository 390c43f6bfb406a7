// Any text is a link or is refused, and a link comes back from its own text. Whatever the headers of a record
// say, a replay gives it a partition that exists. Mirror records, layouts, accounts and the orders of a
// recovery and of a failback come back, too.
#include "tributary/base/assert.h"
#include "tributary/link/account.h"
#include "tributary/link/failback.h"
#include "tributary/link/placement.h"
#include "tributary/link/recovery_order.h"

namespace {

void check_accounts(std::string_view text) {
  using namespace tributary::link;
  if (const auto account = parse_account(text))
    TRIBUTARY_ASSERT(parse_account(to_json(*account)).has_value());
  if (const auto flow = parse_flow_account(text))
    TRIBUTARY_ASSERT(parse_flow_account(to_json(*flow)).value() == *flow);
  if (const auto waiver = parse_waiver(text))
    TRIBUTARY_ASSERT(parse_waiver(to_json(*waiver)).value() == *waiver);
  if (auto gaps = parse_mirror_gaps(text)) {
    gaps->add({5, 9});
    TRIBUTARY_ASSERT(gaps->contains({5, 9}) && parse_mirror_gaps(to_json(*gaps)).value() == *gaps);
  }
  const tributary::control::ConfigMap defaults{{"tributary.account.l" + std::string(text), "{}"}};
  TRIBUTARY_ASSERT(LinkAccounts::read("l", &defaults).topics.empty());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  const ByteView bytes{data, size};
  const std::string text = R"({"bootstrap": "a:1", "flows": [{"topics": "t", "mode": "gather", "replay": )" +
                           std::string(as_text(bytes)) + "}]}";
  if (const auto link = link::parse_link("l", text)) {
    const auto again = link::parse_link("l", link::to_json(*link));
    TRIBUTARY_ASSERT(again && again->flows.front().replay == link->flows.front().replay);
  }
  if (const auto record = link::parse_mirror_topic(as_text(bytes)); record && size < 10'000) {
    TRIBUTARY_ASSERT(link::parse_mirror_topic(link::to_json(*record)).value().shifts == record->shifts);
    for (const link::Ancestor& one : record->lineage_of(record->topic, record->own_id, 2))
      TRIBUTARY_ASSERT(one.end(1) >= 0);
  }
  check_accounts(as_text(bytes));
  if (const auto order = link::parse_failback_order(as_text(bytes)))
    TRIBUTARY_ASSERT(link::parse_failback_order(link::to_json(*order)).value().tails == order->tails);
  if (const auto cut = link::parse_cut(as_text(bytes)))
    TRIBUTARY_ASSERT(link::parse_cut(link::to_json(*cut)).value().tails == cut->tails);
  if (const auto order = link::parse_recovery_order(as_text(bytes)))
    TRIBUTARY_ASSERT(link::parse_recovery_order(link::to_json(*order)).value() == *order);
  const link::GatherLayout layout = link::parse_layout(as_text(bytes));
  TRIBUTARY_ASSERT(link::parse_layout(link::to_json(layout)) == layout);
  TRIBUTARY_ASSERT(!layout.reader_of(5) || layout.reader_of(5) < layout.partitions());
  for (const link::LetterHeaders& names : link::letter_headers()) {
    const wire::Header headers[] = {{names.topic, as_bytes("t")}, {names.partition, bytes}};
    const int32_t partition = link::partition_in_headers(headers, "t", 6).value_or(0);
    TRIBUTARY_ASSERT(partition >= 0 && partition < 6);
  }
  return 0;
}
