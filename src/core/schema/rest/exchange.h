// One request while it is answered, and what the routes share.
#pragma once
#include <fmt/format.h>

#include "tributary/base/json.h"
#include "tributary/schema/names.h"
#include "tributary/schema/rest.h"

namespace tributary::schema::rest {

using Json = nlohmann::ordered_json;

inline constexpr int kNoSubject = 40401, kNoVersion = 40402, kNoSchema = 40403, kSubjectIsDeleted = 40404,
                     kSubjectIsLive = 40405, kVersionIsDeleted = 40406, kVersionIsLive = 40407,
                     kNoConfig = 40408, kNoMode = 40409, kInvalidSchema = 42201, kInvalidVersion = 42202,
                     kInvalidLevel = 42203, kInvalidMode = 42204, kIsReferenced = 42206, kOtherId = 42207,
                     kInvalidSubject = 42208;
inline constexpr size_t kLongestSetting = 1000;  // bytes of a subject or an alias in a config

struct Refusal {
  int code;
  std::string message;
};
template <typename T>
using Answer = tl::expected<T, Refusal>;

template <typename... Values>
tl::unexpected<Refusal> refuse(int code, fmt::format_string<Values...> text, Values&&... values) {
  return tl::unexpected(Refusal{code, fmt::format(text, std::forward<Values>(values)...)});
}
tl::unexpected<Refusal> invalid_schema(const Error& error);
tl::unexpected<Refusal> invalid_level();

// Like TRIBUTARY_TRY and TRIBUTARY_ASSIGN, for an Answer.
#define REST_TRY(expression)                                                                         \
  do {                                                                                               \
    if (auto rest_try = (expression); !rest_try) return tl::unexpected(std::move(rest_try).error()); \
  } while (false)
#define REST_ASSIGN(declaration, expression)                                            \
  auto TRIBUTARY_CONCAT(rest_answer_, __LINE__) = (expression);                         \
  if (!TRIBUTARY_CONCAT(rest_answer_, __LINE__))                                        \
    return tl::unexpected(std::move(TRIBUTARY_CONCAT(rest_answer_, __LINE__)).error()); \
  declaration = std::move(*TRIBUTARY_CONCAT(rest_answer_, __LINE__))

struct Exchange {
  const Request& request;
  const Rights& rights;
  const Site& site;
  const Store& store;
  const std::string_view topic_id;
  ParseCache& cache;
  std::string context = {};                  // that the URL names; may be empty
  std::vector<std::string_view> names = {};  // what the path has in place of the route's stars
  Outcome outcome = {};

  std::string_view option(std::string_view name) const;
  bool flag(std::string_view name) const;
  Answer<Json> body() const;
  // Puts the subject into the context of the URL.
  std::string here(std::string_view subject) const;

  Answer<void> need(Right right, std::string_view subject) const;
  // Checks the right to the subject in the path, and returns it or that of which it is an alias.
  Answer<std::string> subject(Right right) const;
  // Returns the subjects of other contexts in which to look for what `subject` lacks: first its sources, then
  // those with its name that the caller may read.
  std::vector<std::string> stand_ins(const std::string& subject) const;
  // The subject of a mirror has a source, until the mirror is promoted and the subject is adopted.
  struct Source {
    std::string link, subject;
  };
  // Returns each possible source, and whether this cluster has adopted it.
  std::vector<std::pair<Source, bool>> linked_sources(const std::string& subject) const;
  std::optional<Source> source_of(const std::string& subject) const;
  // Without a config of its own, a subject has that of its source.
  Config config_of(const std::string& subject) const;
  // With those of its source.
  std::vector<VersionPtr> all_versions(const std::string& subject) const;
  // Fails if there are none. The oldest comes first.
  Answer<std::vector<VersionPtr>> versions(const std::string& subject, bool with_deleted) const;
  // `number` may be latest or -1.
  Answer<VersionPtr> version(const std::string& subject, std::string_view number, bool with_deleted) const;

  // What is in force for a subject or a context.
  Mode mode_of(const std::string& scope) const;
  Answer<void> check_writable(const std::string& scope) const;

  // Both take the option `format` into account.
  Answer<Json> show_schema(const Version& version) const;
  Answer<Json> show_version(const Version& version) const;
  // Takes the options `offset` and `limit`.
  std::pair<size_t, size_t> page(size_t size, size_t most = SIZE_MAX) const;
  Json paged(const Json& list) const;

  void append(std::vector<Record> records);
};

// Returns a member of a request's body. Null counts as missing.
const Json* member_of(const Json& object, const char* name);
Answer<std::optional<std::string>> text_member_of(const Json& object, const char* name, int code);

using Route = Answer<Json>(Exchange&);
// read_routes.cc
Route list_subjects, list_versions, get_version, get_version_text, list_referrers, find_by_metadata,
    get_by_name, get_text_by_name, list_subjects_of_id, list_versions_of_id, list_ids_of_guid, list_schemas,
    list_contexts;
// register_routes.cc
Route register_version, look_up, test_compatibility;
// delete_routes.cc
Route delete_subject, delete_version, delete_context;
// setting_routes.cc
Route get_config, put_config, delete_config, get_mode, put_mode, delete_mode;

std::vector<VersionPtr> live_ones(std::vector<VersionPtr> versions);
// Returns a property in the metadata of a definition, or null.
Json property_of(const Definition& definition, const std::string& name);

}  // namespace tributary::schema::rest
