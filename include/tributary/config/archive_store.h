// Which object store the archive uses.
#pragma once
#include <array>
#include <string_view>
#include <vector>

#include "tributary/config/resolve.h"

namespace tributary::config {

// Each of these settings turns the archive on. At most one of them has a value.
constexpr std::array<std::string_view, 3> kArchiveStoreSettings{
    "tributary.archive.s3.bucket", "tributary.archive.azure.container", "tributary.archive.gcs.bucket"};
// The same, for messages.
constexpr std::string_view kAnyArchiveStoreSetting =
    "tributary.archive.s3.bucket, tributary.archive.azure.container or tributary.archive.gcs.bucket";

// Returns "s3", "azure" or "gcs", or "" if there is no archive.
std::string_view archive_store_kind(const Values& values);

// Finds settings of the stores that cannot work. No complaint shows a value that may be a secret.
std::vector<Complaint> check_archive_store(const Values& values);

}  // namespace tributary::config
