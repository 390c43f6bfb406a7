#include "links/schema_uses.h"

namespace tributary::broker {

// The copy itself deals with batches that cannot be read.
bool SchemaUses::read(wire::InflationAllowance* allowance) {
  const wire::InflateTerms terms{inflated_limit_, allowance ? wire::IfLarge::kRefuse : wire::IfLarge::kWait,
                                 1, allowance};
  for (; const auto batch = wire::BatchView::parse(batches_.subspan(position_)); position_ += batch->size()) {
    if (batch->is_control()) continue;
    if (batch->codec_id() != 0 && allowance != nullptr && allowance->is_spent()) return false;
    const auto plain = wire::Inflated::of(*batch, terms);
    if (!plain && plain.error().code == Errc::kWouldBlock) return false;
    if (plain) look_at(*batch, plain->bytes());
  }
  return true;
}

// Keys of eight bytes are mostly numbers, each of which would look like another id.
void SchemaUses::look_at(const wire::BatchView& batch, ByteView plain) {
  wire::RecordIterator records(plain, batch.record_count());
  while (const auto record = records.next()) {
    for (const schema::Part part : {schema::Part::kValue, schema::Part::kKey}) {
      if (part == schema::Part::kKey && record->key && record->key->size() == sizeof(int64_t)) continue;
      const auto framed = schema::unframe(*record, part);
      if (framed && seen_.insert(framed->schema).second)
        firsts_.push_back({framed->schema, batch.base_offset(), position_});
    }
  }
}

}  // namespace tributary::broker
