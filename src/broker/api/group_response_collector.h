// For requests that name many groups. Each group's coordinator is asked on its shard, and the parts of the
// response are collected on the request's shard, in the order of the request. The views in a part are only
// valid during the coordinator's reply, so it is passed on encoded.
#pragma once
#include <functional>
#include <memory>
#include <vector>

#include "api/group_call.h"
#include "tributary/base/countdown.h"

namespace tributary::broker {

template <typename Part>
class GroupResponseCollector : public std::enable_shared_from_this<GroupResponseCollector<Part>> {
 public:
  // The parts' views are valid during the call.
  using Finish = std::function<void(Request&, std::vector<Part>)>;

  GroupResponseCollector(RequestPtr request, size_t parts, Finish finish)
      : request_(std::move(request)), finish_(std::move(finish)), parts_(parts), left_(parts + 1) {}

  const RequestPtr& request() const { return request_; }

  // Called on the shard of this part's coordinator.
  void put(Shard& here, size_t part, const Part& answer) {
    wire::Writer encoded;
    answer.encode(encoded, request_->version());
    parts_[part] = std::move(encoded.buffer());
    Shard& home = request_->shard();
    if (&home == &here || home.loop().can_enter()) return one_done();
    home.post([self = this->shared_from_this()] { self->one_done(); });
  }
  // To be called on the request's shard, after all coordinators have been asked.
  void all_asked() { one_done(); }

 private:
  void one_done() {
    if (!left_.finish_one()) return;
    std::vector<Part> decoded(parts_.size());
    for (size_t i = 0; i < parts_.size(); ++i) {
      wire::Reader reader(parts_[i]);
      decoded[i].decode(reader, request_->version());
    }
    finish_(*request_, std::move(decoded));
  }

  RequestPtr request_;
  Finish finish_;
  std::vector<std::vector<uint8_t>> parts_;
  Countdown left_;
};

}  // namespace tributary::broker
