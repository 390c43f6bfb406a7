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
    if (other->guid == versions.front()->guid || other->digest == versions.front()->digest) continue;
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

std::vector<Origin> origins_for(std::string_view subject, const OriginsOf& origins_of) {
  const bool is_of_topic = split_subject(subject).context.empty() && !topic_of(subject).empty();
  return is_of_topic ? origins_of(topic_of(subject)) : std::vector<Origin>();
}

// `there` is a subject in the context of the origin, and `subject` is one of a topic here.
bool is_source(std::string_view there, const Origin& origin, std::string_view subject) {
  const std::string_view name = split_subject(there).name;
  return name.ends_with(subject.substr(topic_of(subject).size())) && origin.feeds_from(topic_of(name));
}

// Returns a version with the schema whose subject is a source of `subject`, or null.
VersionPtr use_in_source(const Store& store, const SchemaName& name, const Origin& origin,
                         std::string_view subject) {
  const std::string_view topic = topic_of(subject);
  const std::string likely = linked_subject(
      origin.link,
      fmt::format("{}{}", origin.topic.empty() ? topic : origin.topic, subject.substr(topic.size())));
  if (VersionPtr use = store.in_subject(name, likely); use && is_source(likely, origin, subject)) return use;
  if (!origin.is_gathered) return nullptr;
  for (const VersionPtr& use : store.in_context(name, context_of(likely), SIZE_MAX))
    if (is_source(use->subject, origin, subject)) return use;
  return nullptr;
}

}  // namespace

std::string_view topic_of(std::string_view subject) {
  for (const std::string_view end : {"-value", "-key"}) {
    if (subject.ends_with(end)) return subject.substr(0, subject.size() - end.size());
  }
  return {};
}

std::vector<std::string> sources_of(const Store& store, std::string_view subject,
                                    const OriginsOf& origins_of) {
  std::vector<std::string> found;
  for (const Origin& origin : origins_for(subject, origins_of)) {
    if (origin.link.empty()) continue;
    for (Store::Subject& there : store.subjects(linked_subject(origin.link, origin.topic)))
      if (is_source(there.name, origin, subject)) found.push_back(std::move(there.name));
  }
  return found;
}

VersionPtr latest_version(const Store& store, std::string_view subject, const OriginsOf& origins_of) {
  std::vector<std::string> subjects = sources_of(store, subject, origins_of);
  subjects.emplace(subjects.begin(), subject);
  for (const std::string& one : subjects) {
    const auto live = those(store.versions(one), [](const Version& version) { return !version.is_deleted; });
    if (!live.empty()) return live.back();
  }
  return nullptr;
}

Result<Choice> choose(const Store& store, const SchemaName& name, std::string_view subject,
                      const OriginsOf& origins_of) {
  const std::vector<VersionPtr> all = store.in_each_context(name);
  const std::string_view context = split_subject(subject).context;
  const std::vector<Origin> origins = origins_for(subject, origins_of);
  std::vector<VersionPtr> from_origins;  // one of a source comes first
  bool is_of_source = false;
  for (const Origin& origin : origins) {
    if (origin.link.empty()) continue;
    const VersionPtr use = use_in_source(store, name, origin, subject);
    if (use) from_origins.insert(from_origins.begin(), use);
    is_of_source |= use != nullptr;
    if (origin.is_indirect && !use) continue;
    for (const VersionPtr& version : all)
      if (context_of(version->subject).substr(1) == origin.link) from_origins.push_back(version);
  }
  const VersionPtr of_subject = store.in_subject(name, qualified(kDefaultContext, subject));
  const auto in_context =
      those(all, [&](const Version& version) { return context_of(version.subject) == context_of(subject); });
  if (!from_origins.empty()) {
    // Clients may write to a gathered topic too, but then under its subject.
    const bool is_own = of_subject && std::ranges::count(origins, "", &Origin::link) > 0;
    if (is_own) from_origins.insert(from_origins.begin(), of_subject);
    return the_one(from_origins, name, is_own || is_of_source);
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
