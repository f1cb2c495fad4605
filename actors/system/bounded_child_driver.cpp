#include "actors/system/bounded_child_driver.hpp"

#include <stdexcept>

#include <poll.h>
#include <unistd.h>

#include "transports/channel/now_driver.hpp"

namespace starling::actors {

std::string this_program() {
  return "/proc/" + std::to_string(::getpid()) + "/exe";
}

bounded_child::bounded_child(const std::vector<std::string>& words) {
  auto started = child::start(words, child::lifetime::starting_thread);
  if (!started) throw std::runtime_error(started.error());
  process_ = *std::move(started);
}

bool bounded_child::talk(messages::time_point deadline, const std::function<bool()>& enough) {
  auto& other = *process_;
  while (!enough()) {
    const bool mute = other.out() < 0 && other.err() < 0;
    if (mute && other.ended()) break;
    if (transports::now() > deadline) return false;
    other.flush();
    pollfd ends[] = {{other.out(), POLLIN, 0},
                     {other.err(), POLLIN, 0},
                     {other.has_unsent() ? other.in() : -1, POLLOUT, 0}};
    ::poll(ends, 3, mute ? 1 : 250);
    if (ends[0].revents != 0) out += other.read_out();
    if (ends[1].revents != 0) err += other.read_err();
    if (err.size() > 2000) err.erase(0, err.size() - 2000);
  }
  return true;
}

}  // namespace starling::actors
