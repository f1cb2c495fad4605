#include "actors/workloads/process/process_link_driver.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <iostream>
#include <utility>

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

namespace starling::actors {

using std::chrono::steady_clock;

process_link::process_link(const std::vector<std::string>& command, options how)
    : how_(std::move(how)) {
  auto started = child::start(command);
  if (!started) throw std::runtime_error(started.error());
  program_ = *std::move(started);
}

pid_t process_link::accept(const descriptor& listener) {
  uses_socket_ = true;
  last_line_ = steady_clock::now();
  for (;;) {
    wait_for(listener.number(), POLLIN);
    socket_ =
        descriptor(::accept4(listener.number(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
    ucred peer{};
    socklen_t size = sizeof peer;
    if (::getsockopt(socket_.number(), SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 &&
        peer.uid == ::geteuid())
      return peer.pid;
    socket_.close();
  }
}

void process_link::send(const nlohmann::json& line, std::span<const std::byte> payload) {
  const auto text = line.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + '\n';
  last_line_ = steady_clock::now();
  for (auto rest : {std::as_bytes(std::span(text)), payload}) {
    while (!rest.empty()) {
      const auto sent = uses_socket_ ? ::send(to(), rest.data(), rest.size(), MSG_NOSIGNAL)
                                     : ::write(to(), rest.data(), rest.size());
      if (sent < 0 && errno != EAGAIN && errno != EINTR) return;  // its last words may say why
      if (sent > 0) {
        rest = rest.subspan(static_cast<std::size_t>(sent));
      } else if (wait_for(to(), POLLOUT, uses_socket_ ? -1 : from()) == 0) {
        std::array<char, 65'536> early;  // a program may answer while it reads
        unread_.append(early.data(), read_some(early));
      }
    }
  }
}

nlohmann::json process_link::receive() {
  std::size_t end = unread_.find('\n');
  while (end == std::string::npos) {
    if (unread_.size() > how_.line_max) refuse("a line of JSON");
    std::array<char, 65'536> piece;
    unread_.append(piece.data(), read_some(piece));
    end = unread_.find('\n');
  }
  constexpr int depth_max = 8;
  auto said = nlohmann::json::parse(
      unread_.substr(0, end), [](int depth, auto, const auto&) { return depth <= depth_max; },
      false);
  if (!said.is_object()) {
    refuse("a line of JSON, not '" + unread_.substr(0, std::min<std::size_t>(end, 80)) +
           "'; what is for people belongs on stderr");
  }
  unread_.erase(0, end + 1);
  last_line_ = steady_clock::now();
  return said;
}

messages::tensor process_link::parameters_after(const nlohmann::json& line) {
  constexpr std::uint64_t parameters_max = std::uint64_t{1} << 31U;
  const auto count = line.find("parameters");
  if (count == line.end()) return {};
  if (!count->is_number_unsigned() || count->get<std::uint64_t>() > parameters_max)
    refuse("\"parameters\" says how many there are");
  auto numbers = messages::tensor::uninitialised(count->get<std::size_t>());
  if (!numbers.empty()) read_exactly(std::as_writable_bytes(numbers.mutate()));
  return numbers;
}

std::string process_link::bytes_after(const nlohmann::json& line) {
  constexpr std::uint64_t bytes_max = std::uint64_t{1} << 32U;
  const auto count = line.find("bytes");
  if (count == line.end() || !count->is_number_unsigned() ||
      count->get<std::uint64_t>() > bytes_max)
    refuse("\"bytes\", the size of its state: at most 4 GiB");
  std::string bytes(count->get<std::size_t>(), '\0');
  read_exactly(std::as_writable_bytes(std::span(bytes)));
  return bytes;
}

void process_link::refuse(const std::string& expected) const {
  throw std::runtime_error(how_.name + " has answered something else than expected: " + expected);
}

std::string process_link::take_log() {
  return (uses_socket_ ? program_->read_out() : std::string()) + program_->read_err();
}

std::string process_link::read_log(std::chrono::milliseconds at_most) {
  constexpr std::size_t log_bytes_max = 1 << 20;
  std::string log;
  for (const auto end = steady_clock::now() + at_most; program_->err() >= 0;) {
    std::array<pollfd, 2> ends{
        {{program_->err(), POLLIN, 0}, {uses_socket_ ? program_->out() : -1, POLLIN, 0}}};
    ::poll(ends.data(), ends.size(), at_most.count() > 0 ? 10 : 0);
    log += take_log();
    if (steady_clock::now() >= end || log.size() > log_bytes_max) break;
  }
  if (program_->err() < 0 && at_most.count() > 0) ::poll(nullptr, 0, 1);  // callers may loop
  return log + take_log();
}

short process_link::wait_for(int watched, short events, int also_readable) {
  for (;;) {
    std::array<pollfd, 4> ends{{{watched, events, 0},
                                {also_readable, POLLIN, 0},
                                {program_->err(), POLLIN, 0},
                                {uses_socket_ ? program_->out() : -1, POLLIN, 0}}};
    ::poll(ends.data(), ends.size(), 100);
    if (ends[2].revents != 0 || ends[3].revents != 0) std::cerr << take_log() << std::flush;
    if (ends[0].revents != 0 || ends[1].revents != 0) return ends[0].revents;
    if (how_.is_cancelled && how_.is_cancelled())
      throw no_answer(no_answer::reason::cancelled, "the run has ended before " + how_.name);
    if (uses_socket_ && !socket_.open() && program_->ended())
      throw no_answer(no_answer::reason::ended, how_.name + " has ended before it connected");
    if (how_.answer_within.count() > 0 && steady_clock::now() - last_line_ > how_.answer_within) {
      throw no_answer(no_answer::reason::timed_out,
                      how_.name + " has not answered within strategy.answer_within");
    }
  }
}

std::size_t process_link::read_some(std::span<char> into) {
  for (;;) {
    const auto got = ::read(from(), into.data(), into.size());
    if (got > 0) return static_cast<std::size_t>(got);
    if (got == 0 || (errno != EAGAIN && errno != EINTR)) break;
    wait_for(from(), POLLIN);
  }
  std::cerr << take_log() << std::flush;
  no_answer silence(no_answer::reason::ended, how_.name + " has ended before it answered");
  // A process closes its streams just before it has a status.
  for (int tries = 0; tries < 50 && !program_->ended(); ++tries) ::poll(nullptr, 0, 2);
  silence.exit_status = program_->ended();
  throw silence;
}

void process_link::read_exactly(std::span<std::byte> into) {
  std::span rest(reinterpret_cast<char*>(into.data()), into.size());
  const auto buffered = unread_.copy(rest.data(), rest.size());
  unread_.erase(0, buffered);
  for (rest = rest.subspan(buffered); !rest.empty();) rest = rest.subspan(read_some(rest));
}

}  // namespace starling::actors
