// A declaration had been deleted if the archive has its mark (declared/marks.h), but not the thing itself.
#include <fmt/ranges.h>

#include "archive/last_state.h"
#include "archive/restored_users.h"
#include "topics/declared_facts.h"
#include "topics/declared_topics.h"
#include "tributary/crypto/scram.h"
#include "tributary/link/mirror_topic.h"
#include "tributary/ops/acls.h"
#include "tributary/ops/links.h"
#include "tributary/security/rule_text.h"
#include "tributary/wire/messages/alter_client_quotas.h"
#include "tributary/wire/messages/alter_user_scram_credentials.h"
#include "tributary/wire/messages/describe_user_scram_credentials.h"

namespace tributary::ops {
namespace {

class Revoker {
 public:
  // An archive without marks does not tell deleted declarations from new ones. So those are only named.
  Revoker(Session& session, const LastState& state, declared::Marks marks)
      : session_(session), state_(state), marks_(std::move(marks)) {}

  Status run() {
    TRIBUTARY_ASSIGN(const bool has_users,
                     session_.cluster().serves(wire::ApiKey::kAlterUserScramCredentials));
    if (has_users) TRIBUTARY_TRY(revoke_users());
    if (has_users) TRIBUTARY_TRY(revoke_quotas());
    TRIBUTARY_TRY(revoke_rules());
    for (const std::string& topic : state_.deleted_topics) TRIBUTARY_TRY(revoke_topic(topic));
    if (found_.empty()) return {};
    const std::string_view what =
        !state_.is_whole() ? "these declared resources exist now, but did not exist in the lost cluster. "
                             "Delete any that you had deleted there"
        : deletes_
            ? "these declared resources had been deleted in the lost cluster, and are deleted again"
            : "these declared resources had been deleted in the lost cluster, and would be deleted again";
    session_.report.note(fmt::format("{}: {}", what, fmt::join(found_, "; ")));
    return {};
  }

 private:
  // Returns whether it is to be deleted now.
  bool is_revoked(const std::string& mark, std::string title) {
    if (marks_.contains(mark)) found_.insert(std::move(title));
    return marks_.contains(mark) && deletes_;
  }

  void check(const std::string& what, const auto& results) {
    for (const auto& result : results) {
      if (result.error_code != wire::ErrorCode::kNone)
        session_.report.failure("cannot delete " + what, result.error_code,
                                result.error_message.value_or(""));
    }
  }

  Status revoke_users() {
    std::set<std::string> archived;
    for (const Json& item : items_of_type(state_.items, "user"))
      archived.insert(declared::mark_of_user(text_in(item, "name"), text_in(item, "mechanism")));
    TRIBUTARY_ASSIGN(const auto here, session_.cluster().ask<wire::DescribeUserScramCredentialsResponse>(
                                          kAnyBroker, wire::DescribeUserScramCredentialsRequest{}));
    for (const auto& user : here->results) {
      for (const auto& credential : user.credential_infos) {
        const std::string title = fmt::format("user {}", user.user);
        const std::string mark =
            declared::mark_of_user(user.user, crypto::mechanism_name(crypto::Hash{credential.mechanism}));
        if (archived.contains(mark) || !is_revoked(mark, title)) continue;
        wire::AlterUserScramCredentialsRequest request;
        request.deletions.push_back({user.user, credential.mechanism, {}});
        TRIBUTARY_ASSIGN(const auto answer, session_.cluster().ask<wire::AlterUserScramCredentialsResponse>(
                                                kAnyBroker, request));
        check(title, answer->results);
      }
    }
    return {};
  }

  Status revoke_quotas() {
    std::set<std::string> archived;
    for (const Json& item : items_of_type(state_.items, "quota")) {
      const Json parts = item.value("entity", Json::object());
      security::QuotaEntity entity;
      if (parts.contains("user")) entity.user = text_in(parts, "user");
      if (parts.contains("client-id")) entity.client_id = text_in(parts, "client-id");
      archived.insert(declared::mark_of_quota(entity, text_in(item, "name")));
    }
    TRIBUTARY_ASSIGN(const auto here, session_.cluster().ask<wire::DescribeClientQuotasResponse>(
                                          kAnyBroker, wire::DescribeClientQuotasRequest{}));
    for (size_t i = 0; here->entries && i < here->entries->size(); ++i) {
      const auto& entry = (*here->entries)[i];
      const security::QuotaEntity entity = declared::entity_of(entry.entity);
      for (const auto& limit : entry.values) {
        const std::string title = fmt::format("quota {} ({})", declared::name_of(entity), limit.key);
        const std::string mark = declared::mark_of_quota(entity, limit.key);
        if (archived.contains(mark) || !is_revoked(mark, title)) continue;
        wire::AlterClientQuotasRequest request;
        auto& removal = request.entries.emplace_back();
        for (const auto& part : entry.entity)
          removal.entity.push_back({part.entity_type, part.entity_name, {}});
        removal.ops.push_back({limit.key, 0, true, {}});
        TRIBUTARY_ASSIGN(const auto answer,
                         session_.cluster().ask<wire::AlterClientQuotasResponse>(kAnyBroker, request));
        check(title, answer->entries);
      }
    }
    return {};
  }

  Status revoke_rules() {
    TRIBUTARY_ASSIGN(const bool enforces, enforces_rules(session_));
    if (!enforces) return {};
    std::set<security::Rule> archived;
    for (const Json& item : items_of_type(state_.items, "acl")) archived.insert(rule_from_json(item));
    const security::RuleFilter all;
    TRIBUTARY_ASSIGN(AccessRules rules, list_rules(session_.cluster(), {&all, 1}));
    std::erase_if(rules, [&](const security::Rule& rule) {
      return archived.contains(rule) || !is_revoked(declared::mark_of_rule(rule), "acl " + to_text(rule));
    });
    if (!rules.empty()) TRIBUTARY_TRY(delete_rules(session_, rules));
    return {};
  }

  // A topic that clients have written to stays. The record keeps them from doing so until it is deleted.
  Status revoke_topic(const std::string& name) {
    TRIBUTARY_ASSIGN(const Metadata topic, session_.cluster().metadata(std::vector{name}));
    if (topic.topics.empty() || topic.topics.front().error != wire::ErrorCode::kNone) return {};
    TRIBUTARY_ASSIGN(const bool is_unused, are_unused_declared(session_, topic));
    if (!is_unused || !is_revoked(declared::mark_of_topic(name), "topic " + name)) return {};
    const std::string record = to_json(link::MirrorTopic{
        std::string(link::kArchiveLink), "", state_.cluster, name, {}, link::MirrorTopicState::kPaused, ""});
    TRIBUTARY_ASSIGN(const bool is_closed,
                     change_records(session_, name, {{ConfigOperation::kSet, mirror_key(name), record}}));
    if (!is_closed) return {};
    const auto deleted = delete_unused(session_, topic, record);
    if (deleted && !*deleted) found_.erase("topic " + name);
    TRIBUTARY_TRY(change_records(session_, name, {{ConfigOperation::kDelete, mirror_key(name), {}}}));
    return deleted.map([](bool) {});
  }

  Session& session_;
  const LastState& state_;
  const declared::Marks marks_;
  const bool deletes_ = state_.is_whole() && !state_.options.dry_run;
  std::set<std::string> found_;
};

}  // namespace

Status delete_revoked(Session& session, const LastState& state) {
  TRIBUTARY_ASSIGN(const control::ConfigMap here, read_broker_defaults(session));
  return Revoker(session, state, state.is_whole() ? archived_marks(state.items) : declared::read_marks(here))
      .run();
}

}  // namespace tributary::ops
