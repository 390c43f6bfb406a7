// An environment and files that exist only in memory.
#pragma once
#include <map>

#include "tributary/cloud/surroundings.h"

namespace tributary::cloud {

using Texts = std::map<std::string, std::string>;

inline Surroundings surroundings_of(const Texts& environment, const Texts& files = {}) {
  return {[environment](const std::string& name) {
            const auto found = environment.find(name);
            return found == environment.end() ? std::nullopt : std::optional(found->second);
          },
          [files](const std::string& path) -> Result<std::string> {
            const auto found = files.find(path);
            if (found == files.end()) return fail(Errc::kIo, "cannot read " + path);
            return found->second;
          }};
}

}  // namespace tributary::cloud
