// The requests for the cluster's controller that a broker looks into before it forwards them.
#include "api/forwarding.h"
#include "api/handlers.h"
#include "api/services.h"
#include "archive/archive_cache.h"
#include "tributary/archive/cluster_manifest.h"
#include "tributary/config/archive_store.h"
#include "tributary/control/describe_settings.h"
#include "tributary/control/protected_topics.h"
#include "tributary/control/topic_names.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker {
namespace {

using UsersRequest = wire::AlterUserScramCredentialsRequest;
using UsersResponse = wire::AlterUserScramCredentialsResponse;

template <typename Message>
void forward_allowed(RequestPtr request, Message& message) {
  auto refused = take_denied(request->access(), message, request->arena());
  refused = joined(std::move(refused), refuse_tiered(*request, message));
  forward_rest(std::move(request), message, std::move(refused));
}

void refuse_users(Request& request, const UsersRequest& message, wire::ErrorCode code, std::string_view why) {
  UsersResponse response;
  for (const auto& user : message.upsertions) response.results.push_back({user.name, code, why, {}});
  request.respond(response);
}

// The keys of the users go from the archive to the controller. The client never sees them.
void restore_users(RequestPtr request, UsersRequest message, std::string cluster_id) {
  Services& services = request->services();
  // The id becomes a part of an object's name, as a topic's name does.
  if (control::topic_name_fault(cluster_id))
    return refuse_users(*request, message, wire::ErrorCode::kInvalidRequest,
                        "This is not a valid cluster ID.");
  if (!services.archive.archiver)
    return refuse_users(*request, message, wire::ErrorCode::kInvalidRequest,
                        fmt::format("There is no archive; set {}.", config::kAnyArchiveStoreSetting));
  if (is_under_kafkas_controllers(request->shard()))
    return refuse_users(*request, message, wire::ErrorCode::kInvalidRequest,
                        "Apache Kafka's controllers cannot restore a user without its password. Create the "
                        "user again with kafka-configs.sh.");
  services.archive.cache->run([&services, request = std::move(request), message = std::move(message),
                               cluster_id = std::move(cluster_id)]() mutable {
    auto refused =
        archive::read_cluster(*services.archive.store, cluster_id).map([&](const std::string& description) {
          return control::add_user_keys(description, message, request->arena());
        });
    Shard& home = request->shard();
    home.post([request = std::move(request), message = std::move(message), refused = std::move(refused)] {
      if (refused) return forward_rest(request, message, *refused);
      refuse_users(*request, message, wire::ErrorCode::kKafkaStorageError,
                   request->arena().keep(refused.error().message));
    });
  });
}

}  // namespace

void forward_create_topics(RequestPtr request, wire::CreateTopicsRequest& message) {
  forward_allowed(std::move(request), message);
}

void forward_create_partitions(RequestPtr request, wire::CreatePartitionsRequest& message) {
  forward_allowed(std::move(request), message);
}

void forward_delete_topics(RequestPtr request, wire::DeleteTopicsRequest& message) {
  auto refused = take_denied(request->access(), message, request->arena());
  if (const Shard& shard = request->shard(); is_under_kafkas_controllers(shard))
    refused = joined(std::move(refused),
                     control::refuse_undeletable(*shard.image(), shard.values(), message, request->arena()));
  forward_rest(std::move(request), message, std::move(refused));
}

void forward_reassignments(RequestPtr request, wire::AlterPartitionReassignmentsRequest& message) {
  auto refused = refuse_tiered(*request, message);
  forward_rest(std::move(request), message, std::move(refused));
}

void forward_users(RequestPtr request, UsersRequest& message) {
  const auto cluster_id = wire::find_own_tag(message.unknown_tags, wire::kArchivedUsersTag);
  if (!cluster_id) return forward_rest(request, message, UsersResponse{});
  if (!message.deletions.empty()) return request->reject_malformed();
  restore_users(std::move(request), std::move(message), std::string(as_text(*cluster_id)));
}

}  // namespace tributary::broker
