// Writes files into HDFS by WebHDFS. Calls wait for the response; several threads may use one client.
//
// A file has its name only when it is complete: until then it is in the same folder under a name that begins
// with a dot, which jobs skip, and which the next attempt overwrites, also that of another client. Whatever
// is written under one name must always be the same bytes. So a file that is there with the same length is
// left alone, and readers are not disturbed. One with another length is damaged, or made with older settings:
// it is replaced in one step, because a writer that refuses would stand still until somebody deletes the
// file.
//
// What may succeed later (no connection, a standby, safe mode, no data nodes) is repeated with growing random
// pauses. Every Error names the path, the node, the cause, and what to do about it where that is known:
// kInvalidArgument (HDFS refuses it, and will do so again until somebody changes something: no permission,
// the quota, an expired token), kIo (it did not work in time; try again later), kCancelled.
#pragma once
#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/result.h"

namespace tributary::hdfs {

struct ClientOptions {
  std::vector<std::string> name_nodes;  // http(s)://host[:port]; any of them may be the active one
  std::string user;                     // user.name, for clusters without Kerberos
  std::string writer;      // differs between clients that may write the same file at the same time
  std::string token_file;  // has a delegation token, as GETDELEGATIONTOKEN gives it; read for each request
  // Logs in to the name nodes with the ticket or keytab that KRB5CCNAME or KRB5_CLIENT_KTNAME names.
  bool kerberos = false;
  std::string ca_file;                              // PEM; empty: the system's
  std::chrono::milliseconds call_timeout{120'000};  // for one call with all its repetitions
  // For one request: the longest time to connect, and without progress (less than 1 KiB per second).
  std::chrono::milliseconds connect_timeout{5'000};
  std::chrono::milliseconds stall_timeout{30'000};
  // Once this is true, calls end with kCancelled. May be null.
  const std::atomic<bool>* cancelled = nullptr;
};

class Client {
 public:
  explicit Client(ClientOptions options);
  ~Client();

  // Stores a file, and makes its folders. `path` is absolute.
  Status put(const std::string& path, ByteView content);
  // Returns why the oldest call that is repeating its request does so. Empty: there is no such call.
  std::string delay() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace tributary::hdfs
