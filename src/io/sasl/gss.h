// The objects of MIT Kerberos and its GSS-API, as both sides of the mechanism GSSAPI use them.
#pragma once
#include <gssapi/gssapi_ext.h>
#include <gssapi/gssapi_krb5.h>
#include <krb5.h>

#include <memory>
#include <string>

#include "tributary/base/result.h"

namespace tributary::sasl {

// The message in which both sides choose no security layer (RFC 4752, section 3.3): TLS protects connections.
inline constexpr std::string_view kNoSecurityLayer{"\1\0\0\0", 4};

template <typename Handle, OM_uint32 (*release)(OM_uint32*, Handle*)>
struct GssObject {
  GssObject() = default;
  GssObject(GssObject&& other) noexcept : handle(std::exchange(other.handle, Handle{})) {}
  GssObject& operator=(GssObject&& other) noexcept {
    std::swap(handle, other.handle);
    return *this;
  }
  ~GssObject() {
    OM_uint32 minor = 0;
    release(&minor, &handle);
  }
  Handle handle{};
};

inline OM_uint32 delete_gss_context(OM_uint32* minor, gss_ctx_id_t* context) {
  return gss_delete_sec_context(minor, context, GSS_C_NO_BUFFER);
}

using GssName = GssObject<gss_name_t, gss_release_name>;
using GssCredential = GssObject<gss_cred_id_t, gss_release_cred>;
using GssContext = GssObject<gss_ctx_id_t, delete_gss_context>;
using GssBuffer = GssObject<gss_buffer_desc, gss_release_buffer>;

inline gss_buffer_desc gss_view(std::string_view bytes) {
  return {bytes.size(), const_cast<char*>(bytes.data())};
}
inline std::string text_of(const GssBuffer& buffer) {
  return std::string(std::string_view(static_cast<const char*>(buffer.handle.value), buffer.handle.length));
}

// The library's text may quote names from a peer, so it is escaped.
tl::unexpected<Error> gss_failure(std::string_view what, OM_uint32 major, OM_uint32 minor);
Result<GssName> import_principal(const std::string& principal);
Result<std::string> gss_wrapped(const GssContext& context, std::string_view bytes);
// Fails unless the peer's message allows to go without a security layer.
Status check_security_layer(const GssContext& context, std::string_view wrapped);

// One thread at a time. Its configuration is KRB5_CONFIG, java.security.krb5.conf in KAFKA_OPTS, or the
// system's.
using KerberosLibrary = std::unique_ptr<std::remove_pointer_t<krb5_context>, void (*)(krb5_context)>;
Result<KerberosLibrary> open_kerberos();

}  // namespace tributary::sasl
