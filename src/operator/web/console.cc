#include "tributary/web/console.h"

#include "tributary/base/assert.h"
#include "tributary/wire/compression.h"

namespace tributary::web {
namespace {

// The page can load nothing from another host, and cannot turn a text into markup.
constexpr std::string_view kPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'";

bool has_in_header(const admin::HttpRequest& request, std::string_view header, std::string_view word) {
  return request.header(header).value_or("").find(word) != std::string_view::npos;
}

}  // namespace

admin::HttpResponse serve(const ConsoleFile& file, const admin::HttpRequest& request) {
  admin::HttpResponse response{200, std::string(file.content_type), ""};
  // The browser asks each time, so an upgrade shows at once.
  response.headers = {{"Cache-Control", "private, no-cache"},
                      {"Content-Security-Policy", std::string(kPolicy)},
                      {"ETag", "W/" + std::string(file.etag)},
                      {"Referrer-Policy", "same-origin"},
                      {"Vary", "Accept-Encoding"}};
  if (has_in_header(request, "if-none-match", file.etag)) {
    response.status = 304;
  } else if (has_in_header(request, "accept-encoding", "gzip")) {
    response.headers["Content-Encoding"] = "gzip";
    response.body = file.gzipped;
  } else {
    std::vector<uint8_t> plain;
    const Status inflated = wire::decompress(wire::Codec::kGzip, as_bytes(file.gzipped), plain, 64 << 20);
    TRIBUTARY_ASSERT(inflated.has_value(), "a file of the console is corrupt");
    response.body = as_text(plain);
  }
  return response;
}

}  // namespace tributary::web
