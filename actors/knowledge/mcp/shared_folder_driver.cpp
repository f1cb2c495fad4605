#include "actors/knowledge/mcp/shared_folder_driver.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>
#include <array>
#include <cerrno>
#include <cstring>
#include <iostream>
#include <utility>
#include "actors/knowledge/agent/agent_types.hpp"

namespace starling::knowledge {

namespace {

constexpr const char* mcp_socket_name = "mcp.socket";
constexpr int mcp_poll_ms = 100;

/// Binds or connects through the folder's descriptor, because a socket's path has at most 107
/// bytes.
bool at_mcp_socket(decltype(&::connect) call, int socket, int folder) {
  sockaddr_un address{AF_UNIX, {}};
  ("/proc/self/fd/" + std::to_string(folder) + '/' + mcp_socket_name)
      .copy(address.sun_path, sizeof address.sun_path - 1);
  return call(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
}

bool send_mcp_line(int socket, const std::string& text) {
  const auto line = text + '\n';
  for (std::string_view left = line; !left.empty();) {
    const auto sent = ::send(socket, left.data(), left.size(), MSG_NOSIGNAL);
    if (sent < 0) return false;
    left.remove_prefix(static_cast<std::size_t>(sent));
  }
  return true;
}

/// None without a whole line. `errno` is then ECONNRESET if the other side has left data unread.
std::optional<std::string> receive_mcp_line(int socket, std::size_t size_max) {
  std::string line;
  std::array<char, 1U << 16U> buffer{};
  while (!line.ends_with('\n')) {
    errno = 0;
    const auto size = ::recv(socket, buffer.data(), buffer.size(), 0);
    if (size <= 0 || line.size() > size_max) return std::nullopt;
    line.append(buffer.data(), static_cast<std::size_t>(size));
  }
  line.pop_back();
  return line;
}

bool is_same_user(int socket) {
  ucred other{};
  socklen_t size = sizeof other;
  return ::getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &other, &size) == 0 &&
         other.uid == ::geteuid();
}

void print_mcp_answer(const std::string& answer) {
  if (!answer.empty()) std::cout << answer << '\n' << std::flush;
}

}  // namespace

mcp_streams::mcp_streams(const std::filesystem::path& folder, const std::string& settings)
    : settings_hash_(messages::to_hex(sha256_of(messages::bytes_of(settings)).bytes())) {
  if (folder.empty()) return;
  if (std::error_code unknown; create_directories(folder, unknown))
    permissions(folder, std::filesystem::perms::owner_all, unknown);
  // If it cannot be opened, the agent says why.
  if (const int opened = ::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC); opened >= 0)
    folder_.emplace(opened);
}

mcp_streams::~mcp_streams() {
  if (listener_) ::unlinkat(folder_->number(), mcp_socket_name, 0);
}

bool mcp_streams::owns_folder() {
  if (!folder_ || listener_) return true;
  if (::flock(folder_->number(), LOCK_EX | LOCK_NB) != 0) return errno != EWOULDBLOCK;
  ::unlinkat(folder_->number(), mcp_socket_name, 0);
  listener_.emplace(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!at_mcp_socket(::bind, listener_->number(), folder_->number()) ||
      ::listen(listener_->number(), SOMAXCONN) != 0) {
    // On a file system without sockets, a second process is told that the folder is in use.
    listener_.reset();
    folder_.reset();
  }
  return true;
}

bool mcp_streams::is_open() const {
  return (!has_ended_ || !requests_.empty()) && std::cout.good();
}

void mcp_streams::read_input() {
  std::array<pollfd, 2> inputs{
      {{STDIN_FILENO, POLLIN, 0}, {listener_ ? listener_->number() : -1, POLLIN, 0}}};
  if (!requests_.empty() || ::poll(inputs.data(), inputs.size(), mcp_poll_ms) <= 0 ||
      inputs[0].revents == 0)
    return;
  std::array<char, 1U << 16U> buffer{};
  const auto size = ::read(STDIN_FILENO, buffer.data(), buffer.size());
  if (size < 0 && (errno == EINTR || errno == EAGAIN)) return;
  has_ended_ = size <= 0;
  for (const char next :
       has_ended_ ? "\n" : std::string_view(buffer.data(), static_cast<std::size_t>(size))) {
    if (next != '\n') {
      // One byte more than the limit, so that the line is rejected as too long.
      if (partial_line_.size() <= mcp_message_bytes_max) partial_line_ += next;
    } else if (auto line = std::exchange(partial_line_, {}); !line.empty() && line != "\r") {
      requests_.push_back(std::move(line));
    }
  }
}

bool mcp_streams::forward() {
  read_input();
  if (requests_.empty()) return is_open();
  const actors::descriptor link(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const timeval patience{30, 0};
  ::setsockopt(link.number(), SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
  const bool is_connected = at_mcp_socket(::connect, link.number(), folder_->number());
  if (is_connected ? !is_same_user(link.number()) : errno == EACCES)
    throw agent_error(fault::storage, "the folder is in use by another user");
  if (!is_connected || !send_mcp_line(link.number(), settings_hash_ + requests_.front())) {
    ::poll(nullptr, 0, mcp_poll_ms);  // The owner is starting or ending.
    return true;
  }
  const auto answer = receive_mcp_line(link.number(), SIZE_MAX);
  if (!answer && errno == ECONNRESET) return true;
  print_mcp_answer(answer ? *answer
                          : reject_mcp_message(requests_.front(),
                                               "the process that held the folder ended or stalled "
                                               "during this request, which may still take effect"));
  requests_.pop_front();
  return is_open();
}

void mcp_streams::answer_other_process(agent& local, std::string_view version) {
  const actors::descriptor link(::accept4(listener_->number(), nullptr, nullptr, SOCK_CLOEXEC));
  if (link.number() < 0 || !is_same_user(link.number())) return;
  const timeval patience{5, 0};
  for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO})
    ::setsockopt(link.number(), SOL_SOCKET, option, &patience, sizeof patience);
  const auto line = receive_mcp_line(link.number(), 2 * mcp_message_bytes_max);
  if (!line || line->size() < settings_hash_.size()) return;
  const auto request = std::string_view(*line).substr(settings_hash_.size());
  send_mcp_line(
      link.number(),
      line->starts_with(settings_hash_)
          ? answer_mcp_message(local, request, version)
          : reject_mcp_message(request,
                               "the folder is in use with another coordinator, ticket, embedder, "
                               "step or byzantine; give all its clients the same options"));
}

bool mcp_streams::serve(agent& local, std::string_view version) {
  read_input();
  for (const auto& request : std::exchange(requests_, {}))
    print_mcp_answer(answer_mcp_message(local, request, version));
  if (listener_) answer_other_process(local, version);
  return is_open();
}

}  // namespace starling::knowledge
