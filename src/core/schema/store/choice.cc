#include "tributary/schema/choice.h"

#include <fmt/format.h>

#include "tributary/schema/names.h"

namespace tributary::schema {
namespace {

tl::unexpected<Error> no_such_schema(const SchemaName& name) {
  return fail(Errc::kNotFound, fmt::format("Schema {} not found", to_text(name)));
}

Result<Choice> the_one(const std::vector<VersionPtr>& versions, const SchemaName& name, bool is_of_subject) {
  if (versions.empty()) return no_such_schema(name);
  for (const VersionPtr& other : versions) {
    if (other->guid == versions.front()->guid) continue;
    return fail(
        Errc::kInvalidArgument,
        fmt::format(
            "The contexts {0} and {1} have different schemas with the id {2}. Name one in the subject or "
            "the URL, as in /contexts/{1}, and give each cluster its own schema.registry.id.range",
            context_of(versions.front()->subject), context_of(other->subject), to_text(name)));
  }
  return Choice{versions.front(), is_of_subject};
}

std::vector<VersionPtr> those(std::vector<VersionPtr> versions,
                              const std::function<bool(const Version&)>& fits) {
  std::erase_if(versions, [&](const VersionPtr& version) { return !fits(*version); });
  return versions;
}

}  // namespace

std::string_view topic_of(std::string_view subject) {
  for (const std::string_view end : {"-value", "-key"}) {
    if (subject.ends_with(end)) return subject.substr(0, subject.size() - end.size());
  }
  return {};
}

Result<Choice> choose(const Store& store, const SchemaName& name, std::string_view subject,
                      const OriginsOf& origins_of) {
  const std::vector<VersionPtr> all = store.in_each_context(name);
  const std::string_view context = split_subject(subject).context;
  const std::vector<Origin> origins =
      context.empty() && !topic_of(subject).empty() ? origins_of(topic_of(subject)) : std::vector<Origin>();
  const auto from_origins = those(all, [&](const Version& version) {
    return std::ranges::any_of(origins, [&](const Origin& origin) {
      return !origin.link.empty() && context_of(version.subject).substr(1) == origin.link;
    });
  });
  const VersionPtr of_subject = store.in_subject(name, qualified(kDefaultContext, subject));
  const auto in_context =
      those(all, [&](const Version& version) { return context_of(version.subject) == context_of(subject); });
  if (!from_origins.empty()) {
    // Clients may write to a gathered topic too, but then under its subject.
    std::vector<VersionPtr> possible = from_origins;
    if (of_subject && std::ranges::count(origins, "", &Origin::link) > 0) possible.push_back(of_subject);
    return the_one(possible, name, true);
  }
  if (of_subject) return in_context.size() > 1 ? the_one(in_context, name, true) : Choice{of_subject, true};
  if (!context.empty()) return the_one(in_context, name, false);
  const auto with_subject = those(all, [&](const Version& version) {
    return store.in_subject(name, qualified(context_of(version.subject), subject)) != nullptr;
  });
  if (!with_subject.empty()) return the_one(with_subject, name, false);
  return the_one(in_context.empty() ? all : in_context, name, false);
}

}  // namespace tributary::schema
