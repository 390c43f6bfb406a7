#include "gss.h"

#include <cstdlib>

#include "tributary/sasl/login_context.h"

namespace tributary::sasl {

tl::unexpected<Error> gss_failure(std::string_view what, OM_uint32 major, OM_uint32 minor) {
  const bool has_detail = minor != 0 && GSS_ROUTINE_ERROR(major) != GSS_S_DEFECTIVE_TOKEN;
  GssBuffer text;
  OM_uint32 ignored = 0, more = 0;
  gss_display_status(&ignored, has_detail ? minor : major, has_detail ? GSS_C_MECH_CODE : GSS_C_GSS_CODE,
                     GSS_C_NO_OID, &more, &text.handle);
  return fail(Errc::kDenied, fmt::format("{}: {:?}", what, text_of(text).substr(0, 300)));
}

Result<GssName> import_principal(const std::string& principal) {
  GssName name;
  OM_uint32 minor = 0;
  gss_buffer_desc text = gss_view(principal);
  const OM_uint32 major = gss_import_name(&minor, &text, GSS_KRB5_NT_PRINCIPAL_NAME, &name.handle);
  if (major != GSS_S_COMPLETE) return gss_failure(fmt::format("the principal {:?}", principal), major, minor);
  return name;
}

Result<std::string> gss_wrapped(const GssContext& context, std::string_view bytes) {
  GssBuffer out;
  OM_uint32 minor = 0;
  gss_buffer_desc in = gss_view(bytes);
  const OM_uint32 major = gss_wrap(&minor, context.handle, 0, GSS_C_QOP_DEFAULT, &in, nullptr, &out.handle);
  if (major != GSS_S_COMPLETE)
    return gss_failure("cannot sign the security layer negotiation message", major, minor);
  return text_of(out);
}

Status check_security_layer(const GssContext& context, std::string_view wrapped) {
  GssBuffer out;
  OM_uint32 minor = 0;
  gss_buffer_desc in = gss_view(wrapped);
  const OM_uint32 major = gss_unwrap(&minor, context.handle, &in, &out.handle, nullptr, nullptr);
  if (major != GSS_S_COMPLETE)
    return gss_failure("cannot read the security layer negotiation message", major, minor);
  const std::string choice = text_of(out);
  if (choice.size() >= kNoSecurityLayer.size() && (choice[0] & kNoSecurityLayer[0]) != 0) return {};
  return fail(Errc::kDenied,
              "the peer requires a Kerberos security layer, which the Kafka protocol does not support");
}

Result<KerberosLibrary> open_kerberos() {
  // The GSS-API takes the name of its configuration only from the environment.
  static std::once_flag once;
  std::call_once(once, [] {
    if (const std::string file = java_option("java.security.krb5.conf"); !file.empty())
      setenv("KRB5_CONFIG", file.c_str(), 0);
  });
  krb5_context library = nullptr;
  if (const krb5_error_code code = krb5_init_context(&library); code != 0)
    return fail(
        Errc::kInvalidArgument,
        fmt::format("cannot read the Kerberos configuration (error {}): check KRB5_CONFIG or /etc/krb5.conf",
                    code));
  return KerberosLibrary(library, krb5_free_context);
}

}  // namespace tributary::sasl
