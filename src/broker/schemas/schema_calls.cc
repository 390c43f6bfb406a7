#include "schemas/schema_calls.h"

#include "shard/shard.h"
#include "tributary/registry/subject_rights.h"
#include "tributary/registry/through_brokers.h"
#include "tributary/wire/messages/describe_configs.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker {
namespace {

schema::Reply call_as(SchemaService& service, const security::Caller& caller, const control::Image& image,
                      const schema::Call& call) {
  const Access access = service.node.has_authorizer ? Access(*service.node.access_control, &image, caller,
                                                             wire::ApiKey::kDescribeConfigs)
                                                    : Access();
  const registry::SubjectRights rights([&](AclOperation operation, std::string_view topic, bool is_asked) {
    return is_asked ? access.authorize(operation, AclResource::topic(topic))
                    : access.allows(operation, AclResource::topic(topic));
  });
  return service.call(call, rights, fmt::format("{:?} from {}", caller.principal.text, caller.host));
}

}  // namespace

bool answer_schema_call(SchemaService& service, const RequestPtr& request, const wire::UnknownTags& tags) {
  const auto tag = wire::find_own_tag(tags, wire::kSchemaCallTag);
  auto call = tag && service.registry() != nullptr ? registry::decode_call(as_text(*tag)) : std::nullopt;
  if (!call) return false;
  // The request must be released on its own shard, so the task passes it on without keeping it.
  service.calls.add([&service, request = request, &home = request->shard(), caller = request->caller(),
                     image = request->shard().image(), call = std::move(*call)]() mutable {
    home.post([request = std::move(request),
               reply = registry::encode_reply(call_as(service, caller, *image, call))] {
      wire::DescribeConfigsResponse response;
      response.unknown_tags.add(wire::kSchemaCallTag, as_bytes(reply));
      request->respond(response);
    });
  });
  return true;
}

}  // namespace tributary::broker
