#include "transports/http/local_tokens_driver.hpp"

#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <optional>

namespace starling::transports {

namespace {

constexpr std::size_t token_file_bytes_max = 256;
/// Stands for the address of a socket that accepts both IPv4 and IPv6 on every interface.
constexpr const char* any_address_name = "any";

class token_descriptor {
 public:
  token_descriptor(const std::filesystem::path& path, int flags)
      : number_(::open(path.c_str(), flags | O_CLOEXEC | O_NONBLOCK, S_IRUSR | S_IWUSR)) {}
  token_descriptor(const token_descriptor&) = delete;
  token_descriptor& operator=(const token_descriptor&) = delete;
  ~token_descriptor() {
    if (number_ >= 0) ::close(number_);
  }
  [[nodiscard]] int number() const { return number_; }

  /// Whether it is this user's, and others have none of these rights.
  [[nodiscard]] bool is_own(mode_t denied) const {
    struct stat found{};
    return ::fstat(number_, &found) == 0 && found.st_uid == ::geteuid() &&
           (found.st_mode & denied) == 0;
  }

  /// The kernel releases the lock when the server dies.
  [[nodiscard]] bool is_locked() const {
    struct flock whole{};
    whole.l_type = F_RDLCK;
    return ::fcntl(number_, F_OFD_GETLK, &whole) == 0 && whole.l_type != F_UNLCK;
  }

  [[nodiscard]] bool lock() const {
    struct flock whole{};
    whole.l_type = F_WRLCK;
    return ::fcntl(number_, F_OFD_SETLK, &whole) == 0;
  }

 private:
  int number_;
};

struct numeric_address {
  std::string host;
  std::string port;
};

std::optional<numeric_address> numeric_address_of(int socket, decltype(&::getsockname) which_end) {
  sockaddr_storage stored{};
  auto* const address = reinterpret_cast<sockaddr*>(&stored);
  socklen_t size = sizeof stored;
  std::array<char, NI_MAXHOST> host{};
  std::array<char, NI_MAXSERV> port{};
  if (which_end(socket, address, &size) != 0 ||
      ::getnameinfo(address, size, host.data(), host.size(), port.data(), port.size(),
                    NI_NUMERICHOST | NI_NUMERICSERV) != 0)
    return std::nullopt;
  return numeric_address{host.data(), port.data()};
}

bool is_dual_stack(int socket) {
  int only_ipv6 = 1;
  socklen_t size = sizeof only_ipv6;
  return ::getsockopt(socket, IPPROTO_IPV6, IPV6_V6ONLY, &only_ipv6, &size) == 0 && only_ipv6 == 0;
}

/// Empty without a home.
std::filesystem::path local_servers_folder() {
  if (const char* state = std::getenv("XDG_STATE_HOME"); state != nullptr && *state == '/')
    return std::filesystem::path(state) / "starling/servers";
  const char* home = std::getenv("HOME");
  if (home == nullptr || *home != '/') return {};
  return std::filesystem::path(home) / ".local/state/starling/servers";
}

/// Machines and containers may share a home folder, but each has its own loopback.
std::string local_network_prefix() {
  std::array<char, 256> machine{};
  ::gethostname(machine.data(), machine.size() - 1);
  std::ranges::replace(machine, '/', '-');
  struct stat network{};
  ::stat("/proc/thread-self/ns/net", &network);
  return std::string(machine.data()) + '_' + std::to_string(network.st_ino) + '_';
}

std::string token_file_name(const numeric_address& listener) {
  return local_network_prefix() + listener.host + '_' + listener.port;
}

void remove_files_of_dead_servers(const std::filesystem::path& folder) {
  const auto prefix = local_network_prefix();
  std::error_code error;
  for (std::filesystem::directory_iterator next(folder, error), end; !error && next != end;
       next.increment(error)) {
    const auto& file = next->path();
    if (!file.filename().string().starts_with(prefix)) continue;
    const token_descriptor opened(file, O_RDONLY | O_NOFOLLOW);
    if (opened.number() >= 0 && !opened.is_locked()) ::unlink(file.c_str());
  }
}

std::string token_of_live_server(const std::filesystem::path& file) {
  const token_descriptor opened(file, O_RDONLY | O_NOFOLLOW);
  if (!opened.is_own(S_IRWXG | S_IRWXO) || !opened.is_locked()) return {};
  std::array<char, token_file_bytes_max> bytes{};
  const auto size = ::read(opened.number(), bytes.data(), bytes.size());
  std::string token(bytes.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
  if (!token.ends_with('\n')) return {};
  token.pop_back();
  return std::ranges::all_of(token, [](char c) { return c > ' ' && c <= '~'; }) ? token : "";
}

}  // namespace

published_token::published_token(int bound_socket, const std::string& token) {
  const auto folder = local_servers_folder();
  auto listener = numeric_address_of(bound_socket, ::getsockname);
  if (folder.empty() || !listener) return;
  if (listener->host == "::" && is_dual_stack(bound_socket)) listener->host = any_address_name;
  std::error_code ignored;
  create_directories(folder.parent_path(), ignored);
  ::mkdir(folder.c_str(), S_IRWXU);
  const token_descriptor turn(folder, O_RDONLY | O_DIRECTORY);
  if (!turn.is_own(S_IWGRP | S_IWOTH)) return;
  // Servers take turns, so that none removes a file that another has yet to lock.
  ::flock(turn.number(), LOCK_EX);
  remove_files_of_dead_servers(folder);
  const auto file = folder / token_file_name(*listener);
  const token_descriptor made(file, O_WRONLY | O_CREAT | O_EXCL);
  if (made.number() < 0) return;
  const auto line = token + '\n';
  if (made.lock() && ::write(made.number(), line.data(), line.size()) == std::ssize(line))
    locked_ = ::fcntl(made.number(), F_DUPFD_CLOEXEC, 0);
  if (locked_ < 0) {
    ::unlink(file.c_str());
    return;
  }
  file_ = file;
}

published_token::~published_token() {
  if (locked_ < 0) return;
  ::unlink(file_.c_str());
  ::close(locked_);
}

std::string find_local_token(int connected_socket) {
  const auto server = numeric_address_of(connected_socket, ::getpeername);
  if (!server || (server->host != "::1" && !server->host.starts_with("127."))) return {};
  const auto folder = local_servers_folder();
  if (!token_descriptor(folder, O_RDONLY | O_DIRECTORY).is_own(S_IWGRP | S_IWOTH)) return {};
  const char* const wildcard = server->host == "::1" ? "::" : "0.0.0.0";
  for (const char* host : {server->host.c_str(), wildcard, any_address_name}) {
    auto token = token_of_live_server(folder / token_file_name({host, server->port}));
    if (!token.empty()) return token;
  }
  return {};
}

}  // namespace starling::transports
