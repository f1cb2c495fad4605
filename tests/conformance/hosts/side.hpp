#pragma once

#include <doctest/doctest.h>

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>
#include <vector>

#include "deploy/experiments/bench/link/paired_host.hpp"

namespace starling::conformance {

/// One of two hosts, whose member writes down what it hears.
class side {
 public:
  using letters = std::vector<messages::content>;

  explicit side(const deploy::paired_host_options& o)
      : host_(
            o, [this](messages::letter& what, const auto&) { hear(std::move(what.what)); },
            [this] { change([this] { begun_ = true; }); }) {}
  ~side() { release(); }

  void say(messages::content what) const { host_.say(std::move(what)); }
  [[nodiscard]] const actors::host_counters& counters() const { return host_.counters(); }

  /// For at most a minute; also for what nobody tells, such as a counter: looks now and then.
  void wait(const std::string& what, const std::function<bool(const letters& heard)>& until) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
    std::unique_lock lock(mutex_);
    bool reached = until(heard_);
    while (!reached && std::chrono::steady_clock::now() < deadline) {
      changed_.wait_for(lock, std::chrono::milliseconds(10));
      reached = until(heard_);
    }
    REQUIRE_MESSAGE(reached, "waited for ", what, "; letters: ", heard_.size());
  }
  void wait_begun() {
    wait("the other host", [this](const auto&) { return begun_; });
  }
  letters wait_heard(std::size_t count) {
    wait("letters", [count](const auto& heard) { return heard.size() >= count; });
    return heard();
  }
  letters heard() {
    const std::scoped_lock lock(mutex_);
    return heard_;
  }

  /// From the next letter on its member takes no other, and keeps its thread, until `release`.
  void hold() {
    change([this] { held_ = true; });
  }
  void release() {
    change([this] { held_ = false; });
  }

 private:
  void hear(messages::content what) {
    change([this, &what] { heard_.push_back(std::move(what)); });
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return !held_; });
  }
  void change(const std::function<void()>& what) {
    {
      const std::scoped_lock lock(mutex_);
      what();
    }
    changed_.notify_all();
  }

  std::mutex mutex_;
  std::condition_variable changed_;
  bool begun_ = false;
  bool held_ = false;
  letters heard_;
  const deploy::paired_host host_;  // ends first: its actors use all the rest
};

}  // namespace starling::conformance
