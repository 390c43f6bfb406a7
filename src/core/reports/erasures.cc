#include "tributary/reports/erasures.h"

namespace tributary::reports {

std::string to_reply_text(const Result<ErasureReply>& reply) {
  if (reply) return to_text(*reply);
  return to_text(
      ErasureReply{.fault = reply.error().message, .code = static_cast<int32_t>(reply.error().code)});
}

Result<ErasureReply> read_erasure_reply(const std::optional<std::string_view>& tag) {
  if (!tag)
    return fail(Errc::kUnsupported,
                "it runs Apache Kafka, or a version of Tributary that cannot erase records");
  ErasureReply reply;
  TRIBUTARY_TRY(Reader().read(*tag, reply));
  if (reply.fault.empty()) return reply;
  const bool is_known = reply.code >= 0 && reply.code < static_cast<int32_t>(Errc::kCancelled);
  return fail(is_known ? static_cast<Errc>(reply.code) : Errc::kBusy, std::move(reply.fault));
}

}  // namespace tributary::reports
