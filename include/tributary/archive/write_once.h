// A write-once bucket refuses to replace an object. The few objects that change then get their later contents
// under new names, of which the newest is listed first:
//
//   @versions/KEY/NUMBER
//
// These functions block.
#pragma once
#include "tributary/archive/object_store.h"
#include "tributary/base/ids.h"

namespace tributary::archive {

inline constexpr std::string_view kVersionsFolder = "@versions/";

// Returns the key under which the content was stored: `key`, or that of a new version.
Result<std::string> replace_or_add_version(ObjectStore& store, const std::string& key, ByteView content,
                                           TimestampMs now);
// Returns an empty key if the object has no versions.
Result<std::string> newest_version(ObjectStore& store, const std::string& key);
// Removes the outdated versions of a cluster's objects, as far as the store allows that by now.
Status remove_old_versions(ObjectStore& store, const std::string& cluster_id);

}  // namespace tributary::archive
