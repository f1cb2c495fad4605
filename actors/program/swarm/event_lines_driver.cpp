#include "actors/program/swarm/event_lines_driver.hpp"

#include <poll.h>
#include <unistd.h>
#include <algorithm>
#include <array>
#include <cmath>
#include <memory>
#include <mutex>
#include <sstream>
#include <stdexcept>

namespace starling::programs {

namespace {

class event_lines {
 public:
  std::optional<tensor> next(int descriptor, bool waits, const std::string& key,
                             const tensor_type& type) {
    const std::scoped_lock lock(mutex_);
    while (!waiting_.contains(key)) {
      pollfd input{descriptor, POLLIN, 0};
      if (ended_)
        throw std::invalid_argument("standard input has ended without a line `" + key +
                                    " NUMBER…` for an event");
      if (::poll(&input, 1, waits ? -1 : 0) <= 0) return std::nullopt;
      read_lines(descriptor);
    }
    std::istringstream text(waiting_.extract(waiting_.lower_bound(key)).mapped());
    std::vector<double> numbers;
    for (double x = 0; text >> x;) numbers.push_back(x);
    const bool is_real = type.elements == element::float32 || type.elements == element::float64;
    const auto fits = [&](double x) {
      if (type.elements == element::boolean) return x == 0 || x == 1;
      if (type.elements == element::uint8 && (x < 0 || x > 255)) return false;
      return is_real || (x == std::floor(x) && std::abs(x) <= 0x1p53);
    };
    if (!text.eof() || static_cast<double>(numbers.size()) != number_count(type) ||
        !std::ranges::all_of(numbers, fits))
      throw std::invalid_argument("standard input: expected the numbers of " + to_string(type) +
                                  " after `" + key + '`');
    return make_tensor(type.elements, type.shape, numbers);
  }

 private:
  void read_lines(int descriptor) {
    std::array<char, 512> piece{};
    const auto size = ::read(descriptor, piece.data(), piece.size());
    ended_ = size <= 0;
    unfinished_ += ended_ ? "\n" : std::string(piece.data(), static_cast<std::size_t>(size));
    for (std::size_t end = 0; (end = unfinished_.find('\n')) != unfinished_.npos;
         unfinished_.erase(0, end + 1)) {
      std::istringstream line(unfinished_.substr(0, end));
      std::string place, name, numbers;
      std::getline(line >> place >> name, numbers);
      if (!place.empty()) waiting_.emplace(place.append(" ").append(name), numbers);
    }
    if (waiting_.size() > 4096 || unfinished_.size() > 65'536)
      throw std::invalid_argument("standard input: at most 4,096 events of 64 KiB each can wait");
  }

  std::mutex mutex_;
  std::multimap<std::string, std::string> waiting_;
  std::string unfinished_;
  bool ended_ = false;
};

}  // namespace

event_source events_from_lines(int descriptor, bool waits) {
  return [descriptor, waits, lines = std::make_shared<event_lines>()](
             const std::string& place, const std::string& name, const tensor_type& type) {
    return lines->next(descriptor, waits, place + ' ' + name, type);
  };
}

}  // namespace starling::programs
