// What --check-config cannot know: whether the next start finds this node's data, and its place in the
// network. It reads directories and asks DNS.
#pragma once
#include <map>
#include <memory>
#include <string>

#include "tributary/config/load.h"
#include "tributary/storage/file_system.h"

namespace tributary::broker {

class StartPlace {
 public:
  StartPlace(std::unique_ptr<storage::FileSystem> fs, std::shared_ptr<const config::Values> started)
      : fs_(std::move(fs)), started_(std::move(started)) {}

  // These return an empty text if all is well. A doubt is about a change that only a start can prove.
  std::string fault(const config::Values& next);
  std::string doubt(const config::Values& next) const;

 private:
  std::string identity_fault(const std::string& directory);
  std::string directory_fault(const config::Values& next) const;

  const std::unique_ptr<storage::FileSystem> fs_;
  const std::shared_ptr<const config::Values> started_;
  std::map<std::string, std::string> identities_;  // the first meta.properties that each directory has shown
};

}  // namespace tributary::broker
