// An HTTP server on 127.0.0.1 that records requests and answers them with text.
#pragma once
#include <arpa/inet.h>
#include <fmt/format.h>
#include <sys/socket.h>

#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "tributary/base/descriptor.h"
#include "tributary/base/text.h"

namespace tributary::http {

struct Recorded {
  std::string head;  // request line and headers
  std::string body;
  int connection = 0;

  std::string line() const { return head.substr(0, head.find('\r')); }
  std::string header(const std::string& name) const {  // in lower case
    const size_t at = to_lower(head).find("\r\n" + name + ": ");
    if (at == std::string::npos) return "";
    const size_t begin = at + name.size() + 4;
    return head.substr(begin, head.find('\r', begin) - begin);
  }
};

inline std::string answer_text(std::string_view status, std::string_view body = "",
                               std::string_view headers = "") {
  return fmt::format("HTTP/1.1 {}\r\n{}Content-Length: {}\r\n\r\n{}", status, headers, body.size(), body);
}

// What the server does instead of answering.
constexpr std::string_view kSilence = "silence";
constexpr std::string_view kHangUp = "hang up";  // also closes the connection behind any answer that ends so

class FakeServer {
 public:
  using Answerer = std::function<std::string(const Recorded&)>;  // called by one thread at a time

  explicit FakeServer(Answerer answerer) : answerer_(std::move(answerer)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    auto* const any = reinterpret_cast<sockaddr*>(&address);
    ::bind(listener_.get(), any, size);
    ::listen(listener_.get(), 16);
    ::getsockname(listener_.get(), any, &size);
    port_ = ntohs(address.sin_port);
    threads_.emplace_back([this] { accept_all(); });
  }
  // Gives the answers in their order; the last one is repeated.
  explicit FakeServer(std::vector<std::string> answers)
      : FakeServer([answers = std::move(answers), next = size_t{0}](const Recorded&) mutable {
          return answers[std::min(next++, answers.size() - 1)];
        }) {}
  ~FakeServer() {
    ::shutdown(listener_.get(), SHUT_RDWR);
    threads_.front().join();
    for (const auto& socket : sockets_) ::shutdown(socket.get(), SHUT_RDWR);
    for (auto& thread : threads_ | std::views::drop(1)) thread.join();
  }

  std::string address() const { return fmt::format("127.0.0.1:{}", port_); }
  std::string url() const { return "http://" + address(); }
  std::vector<Recorded> requests() {
    const std::scoped_lock lock(mutex_);
    return requests_;
  }

 private:
  void accept_all() {
    for (int peer; (peer = ::accept(listener_.get(), nullptr, nullptr)) >= 0;) {
      sockets_.emplace_back(peer);
      const int number = static_cast<int>(sockets_.size());
      threads_.emplace_back([this, peer, number] { serve(peer, number); });
    }
  }
  void serve(int peer, int number) {
    std::string input;
    while (auto request = receive(peer, input)) {
      request->connection = number;
      std::string answer = record(std::move(*request));
      if (answer == kSilence) continue;
      const bool hangs_up = answer.ends_with(kHangUp);
      if (hangs_up) answer.resize(answer.size() - kHangUp.size());
      ::send(peer, answer.data(), answer.size(), MSG_NOSIGNAL);
      if (hangs_up) break;
    }
    ::shutdown(peer, SHUT_RDWR);
  }
  static std::optional<Recorded> receive(int peer, std::string& input) {
    while (true) {
      const size_t end = input.find("\r\n\r\n");
      if (end != std::string::npos) {
        Recorded request{input.substr(0, end + 2), "", 0};
        const size_t size = std::strtoul(request.header("content-length").c_str(), nullptr, 10);
        if (input.size() >= end + 4 + size) {
          request.body = input.substr(end + 4, size);
          input.erase(0, end + 4 + size);
          return request;
        }
      }
      char piece[1 << 16];
      const ssize_t got = ::recv(peer, piece, sizeof piece, 0);
      if (got <= 0) return std::nullopt;
      input.append(piece, static_cast<size_t>(got));
    }
  }
  std::string record(Recorded request) {
    const std::scoped_lock lock(mutex_);
    requests_.push_back(std::move(request));
    return answerer_(requests_.back());
  }

  const Descriptor listener_{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  uint16_t port_ = 0;
  std::deque<Descriptor> sockets_;
  std::deque<std::thread> threads_;  // the first one accepts
  std::mutex mutex_;
  const Answerer answerer_;         // called with mutex_ held
  std::vector<Recorded> requests_;  // guarded by mutex_
};

}  // namespace tributary::http
