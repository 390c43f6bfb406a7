// JAAS, SCRAM's messages, tokens, key sets and Kerberos rules may hold any bytes: they give a result or an
// error, never a crash.
#include "io/sasl/jwt.h"
#include "io/sasl/kerberos_rules.h"
#include "io/sasl/scram_messages.h"
#include "tributary/base/assert.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  using namespace tributary::sasl;
  const std::string_view text = as_text({data, size});
  if (const auto module = parse_jaas_module(text))
    TRIBUTARY_ASSERT(parse_jaas_module(to_text(*module)).value() == *module);
  if (const auto sections = parse_jaas_file(text)) TRIBUTARY_ASSERT(sections->size() <= size);
  if (const auto options = parse_jaas_options(text)) TRIBUTARY_ASSERT(options->size() <= size);

  if (const auto first = parse_client_first(text)) TRIBUTARY_ASSERT(first->header + first->bare == text);
  if (const auto challenge = parse_server_first(text)) TRIBUTARY_ASSERT(!challenge->nonce.empty());
  if (const auto last = parse_client_final(text)) TRIBUTARY_ASSERT(text.starts_with(last->without_proof));
  if (const auto signature = parse_server_final(text)) TRIBUTARY_ASSERT(signature->size() < size);

  // The first line is a key set or a rule, and the rest a token or a principal.
  const std::string_view line = text.substr(0, text.find('\n')),
                         rest = text.substr(std::min(line.size() + 1, size));
  const KeySet keys = parse_key_set(line).value_or(KeySet());
  // The fuzzer need not find base64 by itself.
  for (const std::string& token :
       {std::string(rest), fmt::format("{0}.{0}.{1}", to_base64url(rest), std::string(86, 'A'))}) {
    const auto parsed = parse_jwt(token);
    if (!parsed) continue;
    TRIBUTARY_ASSERT(!verify_signature(*parsed, keys) || !keys.empty());
    const auto claims = parsed->claims();
    if (!claims) continue;
    const auto login = check_claims(*claims, {"sub", 0, size % 2 == 0, "i", {"a"}}, 1000);
    TRIBUTARY_ASSERT(!login || *login->expiry_ms > 1000);
  }
  if (const auto rules = KerberosRules::parse({std::string(line.substr(0, 200))}, "R"))
    TRIBUTARY_ASSERT(rules->user_of(rest.substr(0, 200)).value_or("").find('@') == std::string::npos);
  return 0;
}
