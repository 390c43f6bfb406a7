#include "api/report_table.h"

#include "api/activity_report.h"
#include "api/services.h"
#include "archive/archive_questions.h"
#include "archive/archive_report.h"
#include "cluster/name_check.h"
#include "links/links.h"
#include "shard/access_control.h"
#include "shard/health_report.h"
#include "tables/table_report.h"
#include "tributary/control/protected_topics.h"
#include "tributary/reports/activity.h"
#include "tributary/reports/archive.h"

namespace tributary::broker {
namespace {

using Right = ServedReport::Right;

reports::Parts tell_own_logins(Shard& shard) {
  const Node& node = shard.node();
  reports::Parts entries;
  const auto add = [&](const reports::OwnLogin& login) { entries.push_back(to_text(login)); };
  for (const NodeSasl::Login& login : node.security->sasl().own_logins())
    add({login.user.empty() ? "" : security::Principal::of_user(login.user).text,
         login.of_controllers ? "controllers" : "brokers", login.mechanism,
         login.is_refused ? "refused" : "valid"});
  for (const auto& [mechanism, user] : shard.services().health.controller_logins())
    add({security::Principal::of_user(user).text, "controllers", mechanism, "valid"});
  if (!node.to_brokers.sasl) add({std::string(node.to_brokers.tls ? "" : security::kAnonymous), "brokers"});
  return entries;
}

reports::Parts tell_open_uses(Shard& shard) {
  reports::Parts entries;
  for (const security::Rule& use : shard.node().access_control->audit.open_uses())
    entries.push_back(to_text(reports::AccessRule{use}));
  return entries;
}

reports::Parts tell_health(Shard& shard) {
  return health_report(shard.node().problems, shard.values(), shard.image()->offset());
}

void tell_cuts(Shard& shard, std::string_view, reports::TakeParts done) {
  shard.services().health.check_now(std::move(done));
}

void tell_reach(Shard& shard, std::string_view broker, reports::TakeParts done) {
  try_to_reach(shard.services().cluster, broker, std::move(done));
}

void tell_undeletable(Shard& shard, std::string_view topic, reports::TakeParts done) {
  std::string why = control::why_undeletable(*shard.image(), shard.values(), std::string(topic));
  done(why.empty() ? reports::Parts() : reports::Parts{std::move(why)});
}

void tell_links(Shard& shard, std::string_view only, reports::TakeParts done) {
  LinkService& service = shard.services().links;
  const auto tell = [&service, done = std::move(done)](const LinksReport& links) {
    service.agents->refresh_trims();
    done(to_json(links, service.node.node_id));
  };
  ask_links(service, tell, std::string(only));
}

void tell_failbacks(Shard& shard, std::string_view, reports::TakeParts done) {
  ask_failbacks(shard.node(), std::move(done));
}

// To see the names of users and their rights takes the same right as to list the access rules.
Right right_to_see_users(std::string_view) { return security::AclOperation::kDescribe; }

Right right_for_contents(std::string_view path) {
  return path.find(reports::kArchivedSettings) == std::string_view::npos ? Right() : right_to_see_users(path);
}

Right right_for_activity(std::string_view question) {
  return asks_for_clients(question) ? right_to_see_users(question) : Right();
}

Right right_for_question(std::string_view question) {
  return writes_to_store(question) ? Right(security::AclOperation::kAlter) : Right();
}

void tell_of_tables(Shard& shard, std::string_view question, reports::TakeParts done) {
  answer_table_question(shard, shard.services().tables, std::string(question), done);
}

Right right_for_tables(std::string_view question) {
  return changes_table(question) ? Right(security::AclOperation::kAlter) : Right();
}

const ServedReport kServedReports[] = {
    {.name = reports::kOwnLogins, .tell = tell_own_logins},
    {.name = reports::kOpenUses, .right = right_to_see_users, .tell = tell_open_uses},
    {.name = reports::kHealth, .tell = tell_health},
    {.name = reports::kCuts, .ask = tell_cuts},
    {.name = reports::kReach, .ask = tell_reach},
    {.name = reports::kUndeletable, .ask = tell_undeletable},
    {.name = reports::kLinks, .ask = tell_links},
    {.name = reports::kOneLink, .ask = tell_links},
    {.name = reports::kFailbacks, .ask = tell_failbacks},
    {.name = reports::kActivity, .right = right_for_activity, .ask = ask_activity},
    {.name = reports::kArchiveStatus, .ask = ask_archive_status},
    {.name = reports::kArchiveContents, .right = right_for_contents, .ask = ask_archive_contents},
    {.name = reports::kArchiveQuestion, .right = right_for_question, .ask = ask_archive_question},
    {.name = reports::kTableQuestion, .right = right_for_tables, .ask = tell_of_tables}};

}  // namespace

std::span<const ServedReport> served_reports() { return kServedReports; }

}  // namespace tributary::broker
