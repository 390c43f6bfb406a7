// The cluster remembers which declarations have existed, so that no restart brings back what an operator has
// deleted. Each broker keeps the marks of its own files in the cluster-wide settings
// tributary.declared.BROKER.PART. So no two write the same key, and a mark ends when no file has its
// declaration. A mark is a hash of names, never of a password. Pure functions.
#pragma once
#include <optional>
#include <set>
#include <string>

#include "tributary/control/image.h"
#include "tributary/security/quota_table.h"
#include "tributary/security/rule.h"

namespace tributary::declared {

using Marks = std::set<std::string>;

std::string mark_of(std::string_view identity);
std::string mark_of_topic(std::string_view name);
std::string mark_of_user(std::string_view name, std::string_view mechanism);
std::string mark_of_rule(const security::Rule& rule);
std::string mark_of_quota(const security::QuotaEntity& entity, std::string_view key);
// The user has another password than the declared one.
std::string mark_of_own_password(std::string_view name);

// Returns those of all brokers.
Marks read_marks(const control::ConfigMap& broker_defaults);

// Returns what stores the marks of `self`, and removes those of brokers that are not registered. Null
// deletes.
using MarkChanges = std::map<std::string, std::optional<std::string>>;
MarkChanges store_marks(const Marks& marks, NodeId self, const std::set<NodeId>& registered,
                        const control::ConfigMap& broker_defaults);

}  // namespace tributary::declared
