#include "optimizers/backends/devices/measuring/stopwatch_driver.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace starling::optimizers::devices {

namespace {

using fractional_ms = std::chrono::duration<double, std::milli>;

fractional_ms duration_of(device& on, std::size_t calls, const std::function<void()>& call) {
  on.finish();
  const auto start = std::chrono::steady_clock::now();
  for (std::size_t i = 0; i < calls; ++i) call();
  on.finish();
  return std::chrono::steady_clock::now() - start;
}

std::size_t calls_in(fractional_ms all, fractional_ms each, std::size_t most) {
  return static_cast<std::size_t>(std::clamp(all / each, 1.0, static_cast<double>(most)));
}

class launch_profiler final : public profiling_device {
 public:
  explicit launch_profiler(std::shared_ptr<device> inner) : inner_(std::move(inner)) {}

  [[nodiscard]] const device_facts& facts() const override { return inner_->facts(); }
  [[nodiscard]] device_usage usage() const override { return inner_->usage(); }
  [[nodiscard]] memory allocate(std::size_t bytes) override { return inner_->allocate(bytes); }
  void upload(std::span<const std::byte> from, address to) override { inner_->upload(from, to); }
  void download(address from, std::span<std::byte> to) override { inner_->download(from, to); }
  void run(std::span<const launch> launches) override { inner_->run(launches); }
  void finish() override { inner_->finish(); }
  void count_tensor_download() override { inner_->count_tensor_download(); }

  [[nodiscard]] std::unique_ptr<recording> record(std::vector<launch> launches) override {
    auto made = std::make_unique<profiled_recording>();
    made->owner = std::static_pointer_cast<launch_profiler>(shared_from_this());
    made->whole = inner_->record(launches);
    made->launches = std::move(launches);
    return made;
  }

  [[nodiscard]] std::vector<launch_time> profile(const std::function<void()>& work) override {
    replays_left_ = 2;
    work();
    replays_left_ = 0;
    return std::exchange(times_, {});
  }

 private:
  struct profiled_recording final : recording {
    std::shared_ptr<launch_profiler> owner;
    std::unique_ptr<recording> whole;
    std::vector<launch> launches;

    void replay() const override {
      const bool is_timed = owner->replays_left_ == 1;
      if (owner->replays_left_ > 0) --owner->replays_left_;
      if (!is_timed) {
        whole->replay();
        return;
      }
      for (const launch& one : launches) owner->times_.push_back({one, owner->time(one)});
    }
  };

  double time(const launch& one) {
    const auto once = duration_of(*inner_, 1, [&] { inner_->run({&one, 1}); });
    // A second `advance` would skip a pass. Its time therefore includes the wait for the device.
    if (one.kernel.entry == "advance") return once.count();
    const std::size_t count = calls_in(fractional_ms(1), once, 50);
    const auto repeated = inner_->record(std::vector(count, one));
    repeated->replay();
    return duration_of(*inner_, 2, [&] { repeated->replay(); }).count() /
           static_cast<double>(2 * count);
  }

  std::shared_ptr<device> inner_;
  std::size_t replays_left_ = 0;  ///< Up to the one that is timed; 0: none is.
  std::vector<launch_time> times_;
};

}  // namespace

std::vector<double> milliseconds_of(device& on, const timing& how,
                                    const std::function<void()>& call) {
  call();
  const std::size_t calls = calls_in(how.each, duration_of(on, 1, call), 1'000);
  std::vector<double> found(how.repetitions);
  for (double& one : found) one = duration_of(on, calls, call).count() / static_cast<double>(calls);
  return found;
}

std::shared_ptr<profiling_device> with_profiling(std::shared_ptr<device> inner) {
  return std::make_shared<launch_profiler>(std::move(inner));
}

}  // namespace starling::optimizers::devices
