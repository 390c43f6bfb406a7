// Sockets, names, epoll and pipes of the C library. Calls on the kernel's descriptors go to the kernel.
#include <arpa/inet.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <cstdarg>
#include <cstring>

#include "network.h"
#include "real.h"
#include "socket.h"
#include "tributary/base/assert.h"

namespace os = tributary::sim::os;
using os::Socket;

namespace {

template <typename Number>
Number with_errno(Number result) {
  if (result >= 0) return result;
  errno = static_cast<int>(-result);
  return -1;
}

long word_of(long number) { return number; }
long word_of(size_t size) { return static_cast<long>(size); }
long word_of(int number) { return number; }
long word_of(const void* address) { return reinterpret_cast<long>(address); }

template <typename... Arguments>
long ask_kernel(long number, Arguments... arguments) {
  return with_errno(os::real_syscall(number, word_of(arguments)...));
}

bool is_real(int descriptor) { return descriptor < os::kFirstDescriptor; }

template <typename Kind, typename Use>
auto with(int descriptor, Use use) -> decltype(use(std::declval<Kind&>())) {
  auto* resource = dynamic_cast<Kind*>(os::find_descriptor(descriptor));
  if (resource != nullptr) return with_errno(use(*resource));
  return with_errno(-EBADF);
}

// Repeats the attempt while a descriptor that blocks is not ready.
template <typename Attempt>
ssize_t transfer(int descriptor, short event, int flags, Attempt attempt) {
  TRIBUTARY_ASSERT((flags & ~(MSG_DONTWAIT | MSG_NOSIGNAL | MSG_MORE)) == 0,
                   "this flag of send or recv is not modelled");
  os::may_yield();
  for (;;) {
    os::Resource* resource = os::find_descriptor(descriptor);
    const ssize_t count = resource == nullptr ? -EBADF : attempt(*resource);
    if (count != -EAGAIN || !resource->is_blocking || (flags & MSG_DONTWAIT) != 0) return with_errno(count);
    pollfd ready{descriptor, event, 0};
    os::poll({&ready, 1}, os::kNever);
  }
}

ssize_t receive(int descriptor, os::Pieces into, int flags) {
  return transfer(descriptor, POLLIN, flags, [&](os::Resource& from) { return from.read(into); });
}

ssize_t transmit(int descriptor, os::Pieces pieces, int flags) {
  return transfer(descriptor, POLLOUT, flags, [&](os::Resource& to) { return to.write(pieces); });
}

os::Endpoint endpoint_of(const sockaddr* address) {
  const auto* own = reinterpret_cast<const sockaddr_in*>(address);
  return {ntohl(own->sin_addr.s_addr), ntohs(own->sin_port)};
}

sockaddr_in address_of(os::Endpoint endpoint) {
  return {AF_INET, htons(endpoint.port), {htonl(endpoint.address)}, {}};
}

int tell(os::Endpoint endpoint, sockaddr* address, socklen_t* size) {
  if (address == nullptr) return 0;
  const sockaddr_in own = address_of(endpoint);
  std::memcpy(address, &own, std::min<size_t>(*size, sizeof own));
  *size = sizeof own;
  return 0;
}

os::Nanos deadline_in(int milliseconds) {
  return milliseconds < 0 ? os::kNever : os::after(milliseconds * os::kMillisecond);
}

std::optional<uint32_t> resolve(const char* name, int flags) {
  if (name == nullptr) return (flags & AI_PASSIVE) != 0 ? 0 : os::kLoopback;
  if (in_addr number{}; inet_pton(AF_INET, name, &number) == 1) return ntohl(number.s_addr);
  if ((flags & AI_NUMERICHOST) != 0) return std::nullopt;
  if (std::string_view(name) == "localhost") return os::kLoopback;
  const os::Machine* machine = os::machine_named(name);
  return machine == nullptr ? std::nullopt : std::optional(machine->address);
}

struct FoundAddress {
  addrinfo info;
  sockaddr_in address;
};

}  // namespace

extern "C" {

ssize_t read(int descriptor, void* bytes, size_t size) {
  if (descriptor == STDIN_FILENO && os::current_thread() != nullptr) {
    std::string& input = os::current_process().input;
    size = input.copy(static_cast<char*>(bytes), size);
    input.erase(0, size);
    return static_cast<ssize_t>(size);
  }
  return is_real(descriptor) ? ask_kernel(SYS_read, descriptor, bytes, size)
                             : recv(descriptor, bytes, size, 0);
}
ssize_t write(int descriptor, const void* bytes, size_t size) {
  return is_real(descriptor) ? ask_kernel(SYS_write, descriptor, bytes, size)
                             : send(descriptor, bytes, size, 0);
}
int close(int descriptor) {
  return is_real(descriptor) ? static_cast<int>(ask_kernel(SYS_close, descriptor))
                             : with_errno(os::close_descriptor(descriptor));
}
int fcntl(int descriptor, int command, ...) {
  va_list arguments;
  va_start(arguments, command);
  const long argument = va_arg(arguments, long);
  va_end(arguments);
  if (is_real(descriptor)) return static_cast<int>(ask_kernel(SYS_fcntl, descriptor, command, argument));
  return with<os::Resource>(descriptor, [&](os::Resource& resource) {
    TRIBUTARY_ASSERT((command >= F_GETFD && command <= F_SETFL) || command == F_SETPIPE_SZ,
                     "this use of fcntl is not modelled");
    if (command == F_SETFL) resource.is_blocking = (argument & O_NONBLOCK) == 0;
    return command == F_GETFL && !resource.is_blocking ? O_NONBLOCK : 0;
  });
}
int ioctl(int descriptor, unsigned long request, ...) {
  va_list arguments;
  va_start(arguments, request);
  int* argument = va_arg(arguments, int*);
  va_end(arguments);
  if (is_real(descriptor)) return static_cast<int>(ask_kernel(SYS_ioctl, descriptor, request, argument));
  TRIBUTARY_ASSERT(request == FIONBIO, "this use of ioctl is not modelled");
  return fcntl(descriptor, F_SETFL, *argument != 0 ? long{O_NONBLOCK} : 0L);
}

int pipe2(int* ends, int flags) {
  auto [reader, writer] = os::make_pipe();
  ends[0] = os::add_descriptor(std::move(reader), (flags & O_NONBLOCK) == 0);
  ends[1] = os::add_descriptor(std::move(writer), (flags & O_NONBLOCK) == 0);
  return 0;
}
// Within the program itself only AddressSanitizer calls it, and needs a real one to print a report.
extern const char __executable_start, etext;
int pipe(int* ends) {
  const void* caller = __builtin_return_address(0);
  const bool is_own = caller >= &__executable_start && caller < &etext;
  return is_own ? static_cast<int>(ask_kernel(SYS_pipe, ends)) : pipe2(ends, 0);
}
int eventfd(unsigned count, int flags) {
  return os::add_descriptor(os::make_event_counter(count), (flags & EFD_NONBLOCK) == 0);
}
int timerfd_create(int, int) { return with_errno(-ENOSYS); }  // Asio gives epoll a timeout then

int epoll_create1(int) { return os::add_descriptor(std::make_shared<os::Epoll>(), true); }
int epoll_ctl(int epoll, int operation, int descriptor, epoll_event* event) {
  os::Resource* resource = os::find_descriptor(descriptor);
  return with<os::Epoll>(epoll, [&](os::Epoll& own) {
    return resource == nullptr ? -EBADF : own.control(operation, descriptor, *resource, event);
  });
}
int epoll_wait(int epoll, epoll_event* found, int most, int milliseconds) {
  return with<os::Epoll>(epoll, [&](os::Epoll& own) {
    return own.wait({found, static_cast<size_t>(most)}, deadline_in(milliseconds));
  });
}
int poll(pollfd* polls, nfds_t count, int milliseconds) {
  return os::poll({polls, count}, deadline_in(milliseconds));
}
int __poll_chk(pollfd* polls, nfds_t count, int milliseconds, size_t) {
  return poll(polls, count, milliseconds);
}
int ppoll(pollfd* polls, nfds_t count, const timespec* time, const sigset_t*) {
  const bool is_endless = time == nullptr || time->tv_sec >= os::kNever / os::kSecond;
  return os::poll({polls, count},
                  is_endless ? os::kNever : os::after(time->tv_sec * os::kSecond + time->tv_nsec));
}

int socket(int family, int type, int) {
  if (family != AF_INET || (type & 0xff) != SOCK_STREAM) return with_errno(-EAFNOSUPPORT);
  return os::add_descriptor(std::make_shared<Socket>(os::current_process().machine),
                            (type & SOCK_NONBLOCK) == 0);
}
int bind(int descriptor, const sockaddr* address, socklen_t) {
  return with<Socket>(descriptor, [&](Socket& socket) { return socket.bind(endpoint_of(address)); });
}
int listen(int descriptor, int) {
  return with<Socket>(descriptor, [](Socket& socket) { return socket.listen(); });
}
int accept4(int descriptor, sockaddr* address, socklen_t* size, int flags) {
  return static_cast<int>(transfer(descriptor, POLLIN, 0, [&](os::Resource& listener) {
    const auto socket = dynamic_cast<Socket&>(listener).accept();
    if (!socket) return -EAGAIN;
    tell(socket->remote, address, size);
    return os::add_descriptor(socket, (flags & SOCK_NONBLOCK) == 0);
  }));
}
int accept(int descriptor, sockaddr* address, socklen_t* size) {
  return accept4(descriptor, address, size, 0);
}
int connect(int descriptor, const sockaddr* address, socklen_t) {
  return with<Socket>(descriptor, [&](Socket& socket) {
    const int begun = socket.connect(endpoint_of(address));
    if (begun != -EINPROGRESS || !socket.is_blocking) return begun;
    pollfd ready{descriptor, POLLOUT, 0};
    os::poll({&ready, 1}, os::kNever);
    return -socket.take_error();
  });
}
int shutdown(int descriptor, int how) {
  return with<Socket>(descriptor,
                      [&](Socket& socket) { return socket.shut_down(how != SHUT_WR, how != SHUT_RD); });
}
int getsockname(int descriptor, sockaddr* address, socklen_t* size) {
  return with<Socket>(descriptor, [&](Socket& socket) { return tell(socket.local, address, size); });
}
int getpeername(int descriptor, sockaddr* address, socklen_t* size) {
  return with<Socket>(descriptor, [&](Socket& socket) {
    return socket.is_connected() ? tell(socket.remote, address, size) : -ENOTCONN;
  });
}
int setsockopt(int descriptor, int level, int option, const void* value, socklen_t) {
  return with<Socket>(descriptor, [&](Socket& socket) {
    const int number = *static_cast<const int*>(value);
    if (level == SOL_SOCKET && option == SO_RCVLOWAT) socket.low_water = static_cast<size_t>(number);
    if (level == SOL_SOCKET && option == SO_KEEPALIVE) socket.keeps_alive = number != 0;
    if (level == IPPROTO_TCP && option == TCP_KEEPIDLE) socket.keep_alive_idle = number * os::kSecond;
    if (level == IPPROTO_TCP && option == TCP_USER_TIMEOUT) socket.user_timeout = number * os::kMillisecond;
    return 0;
  });
}
int getsockopt(int descriptor, int level, int option, void* value, socklen_t*) {
  TRIBUTARY_ASSERT(level == SOL_SOCKET && (option == SO_ERROR || option == SO_SNDBUF || option == SO_RCVBUF),
                   "this use of getsockopt is not modelled");
  return with<Socket>(descriptor, [&](Socket& socket) {
    *static_cast<int*>(value) = option == SO_ERROR ? socket.take_error() : 1 << 20;
    return 0;
  });
}

ssize_t recv(int descriptor, void* bytes, size_t size, int flags) {
  const iovec piece{bytes, size};
  return receive(descriptor, {&piece, 1}, flags);
}
ssize_t recvmsg(int descriptor, msghdr* message, int flags) {
  return receive(descriptor, {message->msg_iov, message->msg_iovlen}, flags);
}
ssize_t send(int descriptor, const void* bytes, size_t size, int flags) {
  const iovec piece{const_cast<void*>(bytes), size};
  return transmit(descriptor, {&piece, 1}, flags);
}
ssize_t sendmsg(int descriptor, const msghdr* message, int flags) {
  return transmit(descriptor, {message->msg_iov, message->msg_iovlen}, flags);
}

int getaddrinfo(const char* name, const char* port, const addrinfo* hints, addrinfo** found) {
  const auto address = resolve(name, hints == nullptr ? 0 : hints->ai_flags);
  if (!address) return EAI_NONAME;
  auto* one = new FoundAddress{
      {}, address_of({*address, static_cast<uint16_t>(port == nullptr ? 0 : std::atoi(port))})};
  one->info = {0,
               AF_INET,
               SOCK_STREAM,
               IPPROTO_TCP,
               sizeof one->address,
               reinterpret_cast<sockaddr*>(&one->address),
               nullptr,
               nullptr};
  *found = &one->info;
  return 0;
}
void freeaddrinfo(addrinfo* found) { delete reinterpret_cast<FoundAddress*>(found); }
int getifaddrs(ifaddrs**) { return with_errno(-ENOSYS); }

}  // extern "C"
