#include "deploy/experiments/bench/link/raw_socket.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <stdexcept>

#include "deploy/experiments/bench/bench.hpp"

namespace starling::deploy {

namespace {

/// Whether all of it passed; a signal in between does not matter, an end of the other side does.
bool pass_all(std::size_t size, auto&& pass) {
  for (std::size_t done = 0; done < size;) {
    const auto n = pass(done, size - done);
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) return false;
    done += static_cast<std::size_t>(n);
  }
  return true;
}

bool read_all(int s, std::byte* into, std::size_t size) {
  return pass_all(size, [&](auto at, auto left) { return ::recv(s, into + at, left, 0); });
}

bool write_all(int s, const std::byte* from, std::size_t size) {
  return pass_all(size,
                  [&](auto at, auto left) { return ::send(s, from + at, left, MSG_NOSIGNAL); });
}

/// -1 where nobody comes: the other process may have failed.
int accept_soon(int door) {
  constexpr int patience_ms = 10'000;
  pollfd guest{door, POLLIN, 0};
  return ::poll(&guest, 1, patience_ms) == 1 ? ::accept(door, nullptr, nullptr) : -1;
}

void no_delay(int s) {
  const int on = 1;
  setsockopt(s, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
}

/// A listening socket on loopback, and where.
std::pair<int, sockaddr_in> listening() {
  const int s = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in at{};
  at.sin_family = AF_INET;
  at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof at;
  const bool good = s >= 0 && bind(s, reinterpret_cast<sockaddr*>(&at), size) == 0 &&
                    listen(s, 1) == 0 &&
                    getsockname(s, reinterpret_cast<sockaddr*>(&at), &size) == 0;
  if (!good) throw std::runtime_error("no socket on loopback");
  return {s, at};
}

/// Echoes pings, then swallows frames and answers them all with a byte.
[[noreturn]] void answer(const sockaddr_in& at, std::size_t pings, std::size_t frames,
                         std::size_t frame_size, std::size_t repetitions) {
  const int s = socket(AF_INET, SOCK_STREAM, 0);
  if (connect(s, reinterpret_cast<const sockaddr*>(&at), sizeof at) != 0) _exit(1);
  no_delay(s);
  std::vector<std::byte> buffer(frame_size);
  for (std::size_t r = 0; r < repetitions; ++r) {
    for (std::size_t i = 0; i < pings; ++i) {
      if (!read_all(s, buffer.data(), ping_size)) _exit(1);
      if (!write_all(s, buffer.data(), ping_size)) _exit(1);
    }
    for (std::size_t i = 0; i < frames; ++i) {
      if (!read_all(s, buffer.data(), frame_size)) _exit(1);
    }
    if (!write_all(s, buffer.data(), 1)) _exit(1);
  }
  _exit(0);
}

}  // namespace

forked_process::~forked_process() {
  kill(id_, SIGKILL);
  waitpid(id_, nullptr, 0);
}

raw_socket_figures measure_raw_socket(std::size_t round_trips, std::size_t frames,
                                      std::size_t frame_size, std::size_t repetitions) {
  const auto [door, at] = listening();
  const int id = fork();
  if (id == 0) answer(at, round_trips, frames, frame_size, repetitions);
  if (id < 0) throw std::runtime_error("cannot fork");
  const forked_process other(id);
  const int s = accept_soon(door);
  close(door);
  no_delay(s);
  raw_socket_figures out;
  std::vector<std::byte> buffer(frame_size);
  bool good = s >= 0;
  for (std::size_t r = 0; r < repetitions; ++r) {
    std::vector<double> trips;
    for (std::size_t i = 0; i < round_trips; ++i) {
      const auto start = std::chrono::steady_clock::now();
      good =
          good && write_all(s, buffer.data(), ping_size) && read_all(s, buffer.data(), ping_size);
      trips.push_back(seconds_since(start) * 1e6);
    }
    out.round_trip_us.push_back(median(trips));
    const auto start = std::chrono::steady_clock::now();
    for (std::size_t i = 0; i < frames; ++i) good = good && write_all(s, buffer.data(), frame_size);
    good = good && read_all(s, buffer.data(), 1);
    out.bytes_per_second.push_back(static_cast<double>(frames * frame_size) / seconds_since(start));
  }
  close(s);
  if (!good) throw std::runtime_error("the raw socket broke");
  return out;
}

}  // namespace starling::deploy
