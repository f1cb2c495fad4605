#include "actors/core/device/device_actor.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <utility>

#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/core/device/device_queue_driver.hpp"
#include "actors/core/external/work_tracker.hpp"
#include "actors/core/plan/run_clock_actor.hpp"
#include "actors/core/spawn/spawn_actor.hpp"

namespace starling::actors {

namespace {

using device_handle = caf::typed_actor<caf::reacts_to<wake_up>>;

class device_actor : public device_handle::base {
 public:
  device_actor(caf::actor_config& config, std::shared_ptr<const plan> shared)
      : device_handle::base(config), plan_(std::move(shared)) {}

  behavior_type make_behavior() override {
    return {[this](wake_up) { serve(); }};
  }

 private:
  void serve() {
    if (armed_ && std::chrono::steady_clock::now() >= *armed_) armed_.reset();
    const auto due = plan_->device->serve();
    if (!due || (armed_ && *armed_ <= *due)) return;
    armed_ = due;
    const auto delay = std::max(*due - std::chrono::steady_clock::now(), messages::duration());
    wake_after<device_handle>(*this, *plan_, delay);
  }

  std::shared_ptr<const plan> plan_;
  std::optional<messages::time_point> armed_;
};

std::size_t trainers_here(const plan& run, messages::round_number round) {
  return static_cast<std::size_t>(
      std::ranges::count_if(run.roster().all_drawn(round),
                            [&run](messages::node_id one) { return run.lives_here(one); }));
}

}  // namespace

void spawn_device_actor(const wiring& wires) {
  const auto& shared = wires.shared;
  const device_handle actor = spawn_actor<device_actor>(
      *wires.owner, {actor_kind::device, on_failure::escalate, actor_start::on_own_thread}, shared);
  shared->device->connect({
      .wake_actor = [actor] { caf::anon_send(actor, wake_up{}); },
      .wake_node =
          [members = wires.members](messages::node_id node) {
            if (const auto handle = members->find(node)) caf::anon_send(handle, wake_up{});
          },
      .expected = [shared](messages::round_number round) { return trainers_here(*shared, round); },
      .mark_working =
          [work = shared->work](messages::node_id node) { return working_mark(work, node); },
      .count_batch =
          [counters = shared->counters](std::size_t requests) {
            ++counters->device_batches;
            counters->device_requests += requests;
            counters->device_batch_size = requests;
          },
      .now = [] { return std::chrono::steady_clock::now(); },
  });
}

}  // namespace starling::actors
