// What the config of a subject can say, and what that does to a new version.
#pragma once
#include "rest/exchange.h"

namespace tributary::schema::rest {

// Returns the scope, its context and the global scope, in their order of precedence. With `link`, the global
// scope is that of the link's source.
std::array<std::string, 3> scopes_of(const std::string& scope, std::string_view link = {});
Config config_in_force(const Store& store, const std::string& scope, std::string_view link = {});

Json members_of(const Config& config, std::string_view name_of_level = "compatibilityLevel");
// Returns one of Config::others, or null.
Json other_member(const Config& config, const char* name);

// Applies the body of a PUT. A member that is null is removed.
Answer<void> change_config(const Json& body, Config& config);
// Fails if another registry has stored a member that this one cannot apply.
Answer<void> check_applicable(const Config& config, const std::string& subject);

bool has_defaults_or_overrides(const Config& config);
// Puts the config's default metadata and rules below those of the definition, and its overrides above them.
void merge_annotations(const Config& config, Definition& definition);
// Checks what `validateRules` asks for.
Answer<void> check_rules(const std::string& rules);

}  // namespace tributary::schema::rest
