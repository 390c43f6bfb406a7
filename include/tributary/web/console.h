// The files of the web console, which are part of the program. Their sources are in src/operator/console.
#pragma once
#include <span>

#include "tributary/admin/http_server.h"

namespace tributary::web {

struct ConsoleFile {
  std::string_view path, content_type, etag;
  std::string_view gzipped;
};

std::span<const ConsoleFile> console_files();
admin::HttpResponse serve(const ConsoleFile& file, const admin::HttpRequest& request);

}  // namespace tributary::web
