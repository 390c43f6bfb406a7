// Another node, as it has last connected to this one, and whether other settings would still admit it.
#pragma once
#include <string>

#include "tributary/config/values.h"
#include "tributary/security/principal.h"
#include "tributary/security/rules.h"

namespace tributary::broker {

struct Visitor {
  std::string listener;
  security::Caller caller;
  std::string mechanism;  // empty without a login
  std::string password;   // with PLAIN
  std::string subject;    // of its certificate, if it has one
};

struct StartFault {
  std::string text = {};  // empty if there is no fault
  bool is_of_credentials = false;
};

// Says why a node that starts with `next` would shut the visitor out. Reads files.
StartFault why_shut_out(const Visitor& visitor, const config::Values& next, const security::Rules* rules);
// Returns whether it logs in by PLAIN as a user whom `next` lacks. Reads files.
bool loses_its_user(const Visitor& visitor, const config::Values& next);

}  // namespace tributary::broker
