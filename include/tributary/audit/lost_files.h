// `tributary archive rewrite-hourly`: finds the hourly files that are lost, as an audit does, and has the
// brokers write them again from the archive.
#pragma once
#include "tributary/audit/audit.h"

namespace tributary::audit {

struct RewriteOptions {
  std::vector<std::string> topics;  // empty: all with hourly files
  std::string from, to;             // span of time; empty: no limit
  bool deep = false;
  bool dry_run = false;
};
struct RewrittenFile {
  std::string topic;
  int32_t partition = 0;
  std::string key;
};
struct RewrittenFiles {
  std::vector<RewrittenFile> files;
};
ops::Json to_json(const RewrittenFiles& rewritten);  // an array

// What it cannot repair or check makes the report fail.
Result<RewrittenFiles> rewrite_hourly_files(ops::Session& session, const RewriteOptions& options);

}  // namespace tributary::audit
