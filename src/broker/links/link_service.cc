#include "links/link_service.h"

#include "links/links.h"

namespace tributary::broker {

LinkService::LinkService(GroupService& group_service, SchemaService& schema_service)
    : groups(group_service), schemas(schema_service) {}
LinkService::~LinkService() = default;

void LinkService::start() { agents = std::make_unique<Links>(*this); }
void LinkService::stop() { agents.reset(); }

}  // namespace tributary::broker
