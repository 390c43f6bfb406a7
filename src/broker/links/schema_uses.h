// Finds the schemas that the records of some batches name. One thread at a time.
#pragma once
#include <set>
#include <vector>

#include "tributary/schema/framing.h"
#include "tributary/wire/inflated.h"

namespace tributary::broker {

class SchemaUses {
 public:
  struct First {
    schema::SchemaName schema;
    Offset batch_offset;
    size_t batch_position;
  };

  SchemaUses(ByteView batches, size_t inflated_limit) : batches_(batches), inflated_limit_(inflated_limit) {}

  // With an allowance, it returns false when that is spent, and can be called again. Without one, it may
  // wait.
  bool read(wire::InflationAllowance* allowance);
  bool are_of(ByteView batches) const { return batches.data() == batches_.data(); }
  const std::vector<First>& firsts() const { return firsts_; }  // in the order of the records

 private:
  void look_at(const wire::BatchView& batch, ByteView plain);

  const ByteView batches_;
  const size_t inflated_limit_;
  size_t position_ = 0;
  std::set<schema::SchemaName> seen_;
  std::vector<First> firsts_;
};

}  // namespace tributary::broker
