#include <climits>
#include <cstdio>
#include <future>
#include <latch>
#include <memory>
#include <span>
#include <string_view>

#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/core/spawn/runtime_driver.hpp"
#include "actors/core/spawn/spawn_actor.hpp"
#include "messages/types/tensor.hpp"

// Commits the fault that its argument names, to show that a sanitizer would find one like it.

namespace {

using namespace starling;
using adding_handle = caf::typed_actor<caf::reacts_to<int>>;

/// Adds to a sum that another actor adds to at the same time.
class adding_actor : public adding_handle::base {
 public:
  adding_actor(caf::actor_config& config, int* sum, std::latch* both_running)
      : adding_handle::base(config), sum_(sum), both_running_(both_running) {}

  behavior_type make_behavior() override {
    return {[this](int number) {
      both_running_->arrive_and_wait();
      *sum_ += number;
    }};
  }

 private:
  int* sum_;
  std::latch* both_running_;
};

int race() {
  int sum = 0;
  std::latch both_running(2);
  const actors::actor_runtime runtime({.threads = 2}, {});
  for (const int number : {1, 2}) {
    caf::anon_send(actors::spawn_actor<adding_actor>(runtime.owner(), {actors::actor_kind::node},
                                                     &sum, &both_running),
                   number);
  }
  runtime.end_actors();
  return sum;
}

/// The read is in the library, so that must be instrumented too.
int use_after_free() {
  auto freed = std::make_unique<messages::tensor>(4);
  const auto* dangling = freed.get();
  freed.reset();
  return static_cast<int>(dangling->size());  // NOLINT(clang-analyzer-cplusplus.NewDelete)
}

}  // namespace

int main(int count, char** words) {
  const std::string_view fault = count == 2 ? words[1] : "";
  const int result = fault == "race"             ? race()
                     : fault == "use_after_free" ? use_after_free()
                                                 : INT_MAX - 1 + count;
  std::printf("nothing has noticed %d\n", result);
}
