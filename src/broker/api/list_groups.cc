// ListGroups. Collects the groups of all coordinators, loaded or not, partition by partition. If one of them
// cannot work, the response is COORDINATOR_NOT_AVAILABLE and not a list without its groups.
#include <algorithm>
#include <set>

#include "api/group_call.h"
#include "api/handlers.h"
#include "tributary/base/countdown.h"

namespace tributary::broker {
namespace {

using wire::ErrorCode;

std::string lower(std::string_view text) {
  std::string result(text);
  std::ranges::transform(result, result.begin(), [](unsigned char c) { return std::tolower(c); });
  return result;
}

std::string_view trimmed(std::string_view text) {
  while (!text.empty() && std::isspace(static_cast<unsigned char>(text.front()))) text.remove_prefix(1);
  while (!text.empty() && std::isspace(static_cast<unsigned char>(text.back()))) text.remove_suffix(1);
  return text;
}

struct Listed {
  std::string id;
  std::string protocol_type;
  std::string state;
  std::string_view type;
};

class Listing : public std::enable_shared_from_this<Listing> {
 public:
  Listing(RequestPtr request, const wire::ListGroupsRequest& message, size_t shards)
      : request_(std::move(request)), left_(shards) {
    for (const std::string_view state : message.states_filter) states_.insert(lower(trimmed(state)));
    for (const std::string_view type : message.types_filter) types_.insert(lower(type));
  }

  // Runs on each shard, and lists the groups of its coordinators.
  void run(Shard& here) {
    auto part = std::make_shared<Part>();
    here.groups().for_each([&](GroupHost& host) {
      // While changes cannot be written, a list may have to wait for them.
      if (!here.groups().view().fault().empty()) {
        part->error = ErrorCode::kCoordinatorNotAvailable;
        return;
      }
      part->left.add();
      host.when_ready(
          [self = shared_from_this(), part, &here, &host](group::Coordinator* coordinator, ErrorCode error) {
            if (coordinator != nullptr) return self->list(here, part, host);
            if (host.has_failed()) error = ErrorCode::kCoordinatorNotAvailable;
            if (error != ErrorCode::kNotCoordinator) part->error = error;
            self->one_done(here, part);
          });
    });
    one_done(here, part);
  }

 private:
  struct Part {
    Countdown left{1};  // partitions, and run() itself
    ErrorCode error = ErrorCode::kNone;
    std::vector<Listed> groups;
  };

  // Lists the loaded groups first, because the coordinator knows their state better than the view does.
  void list(Shard& here, const std::shared_ptr<Part>& part, GroupHost& host) {
    auto loaded = std::make_shared<std::set<std::string, std::less<>>>();
    host.coordinator()->for_each_loaded([&](std::string_view id) {
      loaded->emplace(id);
      add(*part, id, host.coordinator()->type_of(id), host.coordinator()->protocol_type_of(id),
          host.coordinator()->state_of(id));
    });
    host.scan({.find = [index = host.partition()](
                           group::View& view, const auto& after,
                           const auto& visit) { return view.for_each_group(index, after, visit); },
               .each =
                   [self = shared_from_this(), part, loaded](const group::GroupSummary& group) {
                     if (loaded->contains(group.id) || group.foreign) return;
                     self->add(*part, group.id, group.type, group.protocol_type,
                               group.has_members ? "Stable" : "Empty");
                   },
               .done =
                   [self = shared_from_this(), part, &here](const Status& status) {
                     if (!status && status.error().code != Errc::kNotFound)
                       part->error = ErrorCode::kCoordinatorLoadInProgress;
                     self->one_done(here, part);
                   }});
  }

  void add(Part& part, std::string_view id, group::GroupType type, std::string_view protocol_type,
           std::string_view state) const {
    if (!types_.empty() && !types_.contains(type_name(type))) return;
    if (state.empty() || (!states_.empty() && !states_.contains(lower(state)))) return;
    part.groups.push_back({std::string(id), std::string(protocol_type), std::string(state), type_name(type)});
  }

  void one_done(Shard& here, const std::shared_ptr<Part>& part) {
    if (!part->left.finish_one()) return;
    here.submit(request_->shard().index(), [self = shared_from_this(), part](Shard&) { self->take(*part); });
  }

  void take(Part& part) {
    std::ranges::move(part.groups, std::back_inserter(groups_));
    if (part.error != ErrorCode::kNone) error_ = part.error;
    if (!left_.finish_one()) return;
    wire::ListGroupsResponse response;
    response.error_code = error_;
    if (error_ == ErrorCode::kNone) {
      response.groups.reserve(groups_.size());
      const Access access = request_->access();
      const bool sees_all = access.allows(AclOperation::kDescribe, AclResource::cluster());
      for (const Listed& group : groups_) {
        if (!sees_all && !access.allows(AclOperation::kDescribe, AclResource::group(group.id))) continue;
        response.groups.push_back({.group_id = group.id,
                                   .protocol_type = group.protocol_type,
                                   .group_state = group.state,
                                   .group_type = group.type});
      }
    }
    request_->respond(response);
  }

  RequestPtr request_;
  Countdown left_;  // shards
  std::set<std::string> states_;
  std::set<std::string, std::less<>> types_;
  ErrorCode error_ = ErrorCode::kNone;
  std::vector<Listed> groups_;
};

}  // namespace

void list_groups(RequestPtr request, const wire::ListGroupsRequest& message) {
  Shard& home = request->shard();
  const size_t shards = home.node().shards.size();
  const auto listing = std::make_shared<Listing>(std::move(request), message, shards);
  for (size_t i = 0; i < shards; ++i) home.submit(i, [listing](Shard& there) { listing->run(there); });
}

}  // namespace tributary::broker
