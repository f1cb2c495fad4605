#include "optimizers/backends/devices/runtime/queued_device_driver.hpp"

#include <algorithm>
#include <atomic>
#include <format>
#include <future>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "messages/assertion.hpp"
#include "optimizers/backends/devices/runtime/launch_checks.hpp"
#include "optimizers/backends/devices/runtime/widened_factors.hpp"
#include "optimizers/core/machine/cores_driver.hpp"
#include "optimizers/core/machine/memory.hpp"

namespace starling::optimizers::devices {

namespace {

/// Compiles each request once. Thread-safe.
class kernel_table {
 public:
  kernel_table(device_queue& queue, kernel_files files) : queue_(queue), files_(std::move(files)) {}

  /// The kernel of each launch, or null for a product. New ones are compiled side by side.
  std::vector<const compiled_kernel*> kernels_for(std::span<const launch> launches) {
    const std::scoped_lock lock(mutex_);
    std::set<kernel_request> missing;
    for (const auto& one : launches) {
      if (!one.product && !kernels_.contains(one.kernel)) missing.insert(one.kernel);
    }
    if (!missing.empty()) compile({missing.begin(), missing.end()});
    std::vector<const compiled_kernel*> found;
    found.reserve(launches.size());
    for (const auto& one : launches)
      found.push_back(one.product ? nullptr : kernels_.at(one.kernel).get());
    return found;
  }

 private:
  void compile(const std::vector<kernel_request>& requests) {
    std::vector<std::unique_ptr<compiled_kernel>> compiled(requests.size());
    std::atomic<std::size_t> next = 0;
    const auto work = [&] {
      for (auto i = next++; i < requests.size(); i = next++)
        compiled[i] = queue_.compile(requests[i], kernel_text(requests[i], files_, tensor_cores_));
    };
    std::vector<std::future<void>> compilers(std::min(requests.size(), usable_cores()) - 1);
    for (auto& one : compilers) one = std::async(std::launch::async | std::launch::deferred, work);
    work();
    for (auto& one : compilers) one.get();
    for (std::size_t i = 0; i < requests.size(); ++i)
      kernels_.emplace(requests[i], std::move(compiled[i]));
  }

  device_queue& queue_;
  kernel_files files_;
  bool tensor_cores_ = queue_.facts().has_tensor_cores;
  std::mutex mutex_;
  std::map<kernel_request, std::unique_ptr<compiled_kernel>> kernels_;
};

class queued_device final : public device {
 public:
  queued_device(std::unique_ptr<device_queue> queue, kernel_files files)
      : queue_(std::move(queue)), facts_(queue_->facts()), kernels_(*queue_, std::move(files)) {}
  /// Kernels must not be unloaded while they run.
  ~queued_device() override {
    try {
      queue_->finish();
    } catch (const device_error&) {  // NOLINT(bugprone-empty-catch): nobody waits for a result
    }
  }

  [[nodiscard]] const device_facts& facts() const override { return facts_; }
  [[nodiscard]] device_usage usage() const override {
    const std::scoped_lock lock(books_mutex_);
    return usage_;
  }

  [[nodiscard]] memory allocate(std::size_t bytes) override {
    if (bytes > facts_.memory_bytes) throw memory_error(facts_, bytes);
    constexpr auto unit = range_allocator::alignment;
    const auto size = (std::max<std::uint64_t>(bytes, 1) + unit - 1) / unit * unit;
    std::optional<address> first;
    with_queue([&] {
      for (const auto range : take_released()) free_.add(range);
      first = free_.take(size);
      if (first) return;
      queue_->grow(free_, size);
      first = free_.take(size);
    });
    STARLING_ASSERT(first.has_value(), "a device's memory has grown too little");
    count(&device_usage::bytes_allocated, size);
    return std::make_shared<held_range>(self(), byte_range{.first = *first, .size = size});
  }
  void upload(std::span<const std::byte> from, address to) override {
    if (from.empty()) return;
    with_queue([&] { queue_->upload(from, to); });
    count(&device_usage::bytes_uploaded, from.size());
  }
  void download(address from, std::span<std::byte> to) override {
    with_queue([&] { to.empty() ? queue_->finish() : queue_->download(from, to); });
    count(&device_usage::bytes_downloaded, to.size());
  }

  void run(std::span<const launch> launches) override {
    submit(prepare({launches.begin(), launches.end()}));
  }
  [[nodiscard]] std::unique_ptr<recording> record(std::vector<launch> launches) override {
    auto ready = prepare(std::move(launches));
    if (ready.launches > 0) with_queue([&] { ready.work = queue_->record(std::move(ready.work)); });
    return std::make_unique<recorded_work>(self(), std::move(ready));
  }
  void finish() override {
    with_queue([&] { queue_->finish(); });
  }
  void count_tensor_download() override { count(&device_usage::tensors_downloaded, 1); }

 private:
  struct prepared_work {
    queue_work work;
    std::size_t launches = 0;
    memory scratch;
  };

  class held_range final : public allocation {
   public:
    held_range(std::shared_ptr<queued_device> owner, byte_range range)
        : owner_(std::move(owner)), range_(range) {}
    ~held_range() override {
      const std::scoped_lock lock(owner_->books_mutex_);
      owner_->released_.push_back(range_);
      owner_->usage_.bytes_allocated -= range_.size;
    }
    [[nodiscard]] address first() const override { return range_.first; }

   private:
    std::shared_ptr<queued_device> owner_;
    byte_range range_;
  };

  class recorded_work final : public recording {
   public:
    recorded_work(std::shared_ptr<queued_device> owner, prepared_work ready)
        : owner_(std::move(owner)), ready_(std::move(ready)) {}
    void replay() const override { owner_->submit(ready_); }

   private:
    std::shared_ptr<queued_device> owner_;
    prepared_work ready_;
  };

  std::shared_ptr<queued_device> self() {
    return std::static_pointer_cast<queued_device>(shared_from_this());
  }

  /// After a failure, earlier results may be incomplete, so none of them must be read.
  void with_queue(const std::function<void()>& action) {
    const std::scoped_lock lock(queue_mutex_);
    if (failure_) throw device_error(device_error::kind::failed, *failure_);
    try {
      action();
    } catch (const device_error& error) {
      if (error.cause == device_error::kind::failed) failure_ = error.what();
      throw;
    }
  }

  prepared_work prepare(std::vector<launch> launches) {
    std::erase_if(launches, is_empty);
    std::ranges::for_each(launches, assert_valid);
    memory scratch;
    if (const auto bytes = queue_->multiplies_bfloat16() ? 0 : widened_bytes(launches); bytes > 0) {
      scratch = allocate(bytes);
      launches = with_widened_factors(launches, scratch->first());
    }
    const auto kernels = kernels_.kernels_for(launches);
    std::vector<queue_work> steps(launches.size());
    for (std::size_t i = 0; i < steps.size(); ++i) {
      if (const auto& product = launches[i].product) {
        with_queue([&] { steps[i] = queue_->plan(*product); });
      } else {
        steps[i] = [kernel = kernels[i], what = std::move(launches[i])] { kernel->enqueue(what); };
      }
    }
    auto all = [steps = std::move(steps)] {
      for (const auto& step : steps) step();
    };
    return {.work = std::move(all), .launches = launches.size(), .scratch = std::move(scratch)};
  }

  void submit(const prepared_work& ready) {
    with_queue(ready.work);
    count(&device_usage::launches, ready.launches);
  }

  std::vector<byte_range> take_released() {
    const std::scoped_lock lock(books_mutex_);
    return std::exchange(released_, {});
  }

  void count(std::uint64_t device_usage::* counter, std::uint64_t amount) {
    const std::scoped_lock lock(books_mutex_);
    usage_.*counter += amount;
  }

  std::unique_ptr<device_queue> queue_;
  device_facts facts_;
  kernel_table kernels_;

  std::mutex queue_mutex_;  ///< It is held while the device is waited for.
  range_allocator free_;
  std::optional<std::string> failure_;

  mutable std::mutex books_mutex_;  ///< It is held only briefly.
  device_usage usage_;
  std::vector<byte_range> released_;
};

}  // namespace

std::shared_ptr<device> make_queued_device(std::unique_ptr<device_queue> queue,
                                           kernel_files files) {
  return std::make_shared<queued_device>(std::move(queue), std::move(files));
}

device_error memory_error(const device_facts& facts, std::uint64_t bytes) {
  return {device_error::kind::out_of_memory,
          std::format("{} more do not fit on {}, which has {} in all", byte_size_text(bytes),
                      facts.name, byte_size_text(facts.memory_bytes))};
}

device_error number_error(const char* driver, std::size_t number,
                          std::span<const std::string> names) {
  auto text = std::format("{} has no device {}\nhint: it has", driver, number);
  for (std::size_t i = 0; i < names.size(); ++i)
    text += std::format("{} {} ({})", i == 0 ? "" : ",", i, names[i]);
  return {device_error::kind::unavailable, text};
}

}  // namespace starling::optimizers::devices
