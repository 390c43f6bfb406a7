// Who may log in by SCRAM: the users and delegation tokens in the metadata. Controllers need logins to get at
// the metadata in the first place. So their listeners also admit the node's own login, and the initial users
// until there is an image.
#pragma once
#include <map>

#include "tributary/base/mutex.h"
#include "tributary/config/values.h"
#include "tributary/control/image.h"
#include "tributary/sasl/client.h"
#include "tributary/sasl/listener_server.h"

namespace tributary::broker {

inline constexpr std::string_view kInitialUsers = "sasl.scram.initial.users";

std::optional<crypto::ScramCredential> stored_credential(const control::ImagePtr& image, crypto::Hash hash,
                                                         std::string_view user);

// Returns the passwords by user.
Result<sasl::JaasOptions> initial_users(const config::Values& values);
// Adds them, with both hashes, to the records with which a cluster is founded.
Result<std::vector<std::string>> with_initial_users(std::vector<std::string> records,
                                                    const config::Values& values);

class NodeUsers final : public sasl::ScramUsers {
 public:
  explicit NodeUsers(const config::Values& values);

  // One thread at a time calls these two. The first is for a listener of controllers.
  Status read_logins(const config::Values& values, const std::string& listener);
  void set_image(const control::ImagePtr& image, const std::string& cluster_id);

  std::vector<crypto::ScramCredential> find(crypto::Hash hash, std::string_view user) const override;
  std::optional<crypto::ScramCredential> find_near(crypto::Hash hash, std::string_view name) const override;
  std::optional<Token> find_token(std::string_view id) const override;
  std::string decoy_key() const override { return state()->decoy_key; }

 private:
  using Name = std::pair<crypto::Hash, std::string>;
  struct State {
    control::ImagePtr image;  // null until the cluster has metadata
    std::string decoy_key;
    std::map<Name, crypto::ScramCredential> of_file;
  };

  std::shared_ptr<const State> state() const;
  void publish(control::ImagePtr image, std::string decoy_key, bool has_new_passwords);

  const std::string token_key_;
  std::map<Name, std::string> own_, initial_;  // passwords
  mutable Mutex mutex_;
  std::shared_ptr<const State> state_ GUARDED_BY(mutex_);
};

}  // namespace tributary::broker
