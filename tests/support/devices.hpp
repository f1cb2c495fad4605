#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdlib>
#include <format>
#include <fstream>
#include <functional>
#include <memory>
#include <mutex>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "optimizers/backends/devices/runtime/open_driver.hpp"
#include "optimizers/backends/devices/runtime/queued_device_driver.hpp"

// Devices for tests. tests/support/README.md says what is checked on them.

namespace support {

namespace gpu = starling::optimizers::devices;

/// Passes each call on to another device. Its usage counts only the calls that it has been given.
class forwarding_device : public gpu::device {
 public:
  explicit forwarding_device(std::shared_ptr<gpu::device> inner) : inner_(std::move(inner)) {}

  [[nodiscard]] const gpu::device_facts& facts() const override { return inner_->facts(); }
  [[nodiscard]] gpu::device_usage usage() const override {
    return {.bytes_allocated = allocated_,
            .bytes_uploaded = uploaded_,
            .bytes_downloaded = downloaded_,
            .tensors_downloaded = tensors_,
            .launches = launches_};
  }
  [[nodiscard]] gpu::memory allocate(std::size_t bytes) override {
    before_call();
    auto held = provide(bytes);
    allocated_ += bytes;
    return {held.get(), [held, bytes, self = self()](const gpu::allocation*) mutable {
              self->allocated_ -= bytes;
              held.reset();
            }};
  }
  void upload(std::span<const std::byte> from, gpu::address to) override {
    before_call();
    inner_->upload(from, to);
    uploaded_ += from.size();
  }
  void download(gpu::address from, std::span<std::byte> to) override {
    before_call();
    inner_->download(from, to);
    downloaded_ += to.size();
  }
  void run(std::span<const gpu::launch> launches) override {
    before_call();
    observe(launches);
    inner_->run(launches);
    launches_ += launches.size();
  }
  [[nodiscard]] std::unique_ptr<gpu::recording> record(std::vector<gpu::launch> launches) override {
    before_call();
    observe(launches);
    auto made = std::make_unique<forwarded_recording>();
    made->owner = self();
    made->launches = launches.size();
    made->inner = inner_->record(std::move(launches));
    return made;
  }
  void finish() override {
    before_call();
    inner_->finish();
  }
  void count_tensor_download() override { ++tensors_; }

 protected:
  [[nodiscard]] const std::shared_ptr<gpu::device>& inner() const { return inner_; }
  virtual void before_call() {}
  virtual void observe(std::span<const gpu::launch> /*launches*/) {}
  virtual gpu::memory provide(std::size_t bytes) { return inner_->allocate(bytes); }

 private:
  struct forwarded_recording final : gpu::recording {
    std::shared_ptr<forwarding_device> owner;
    std::size_t launches = 0;
    std::unique_ptr<gpu::recording> inner;

    void replay() const override {
      owner->before_call();
      inner->replay();
      owner->launches_ += launches;
    }
  };
  std::shared_ptr<forwarding_device> self() {
    return std::static_pointer_cast<forwarding_device>(shared_from_this());
  }

  std::shared_ptr<gpu::device> inner_;
  std::atomic<std::uint64_t> allocated_, uploaded_, downloaded_, tensors_, launches_;
};

/// Fills new memory with NaN, and puts guards around it, which are checked when it is released.
///
/// With STARLING_TEST_AS_GPU it claims to be a GPU, so that the code under test chooses a GPU's
/// tiles. With STARLING_TEST_KERNEL_LOG it appends each kernel that is requested to that file.
class guarded_device final : public forwarding_device {
 public:
  using report = std::function<void(const std::string&)>;

  explicit guarded_device(
      std::shared_ptr<gpu::device> real,
      report on_damage = [](const std::string& text) { FAIL_CHECK(text); })
      : forwarding_device(std::move(real)), on_damage_(std::move(on_damage)) {
    if (std::getenv("STARLING_TEST_AS_GPU") == nullptr) return;
    facts_.is_processor = false;
    facts_.shared_bytes = std::min(facts_.shared_bytes, 48U << 10U);
  }
  [[nodiscard]] const gpu::device_facts& facts() const override { return facts_; }

 private:
  static constexpr std::size_t guard_bytes = 512;

  struct guarded_memory final : gpu::allocation {
    std::shared_ptr<gpu::device> device;
    gpu::memory whole;
    std::size_t bytes = 0;
    std::array<std::vector<std::byte>, 2> guards;
    report on_damage;

    [[nodiscard]] gpu::address first() const override { return whole->first() + guard_bytes; }
    ~guarded_memory() override {
      try {
        check(whole->first(), guards[0], "before");
        check(first() + bytes, guards[1], "after");
      } catch (const gpu::device_error&) {  // NOLINT(bugprone-empty-catch): it has failed
      }
    }
    void check(gpu::address at, const std::vector<std::byte>& guard, const char* side) const {
      std::vector<std::byte> found(guard.size());
      device->download(at, found);
      if (found != guard)
        on_damage(std::format("something wrote {} an allocation of {} bytes", side, bytes));
    }
  };

  gpu::memory provide(std::size_t bytes) override {
    if (bytes > facts_.memory_bytes) return inner()->allocate(bytes);  // which throws
    auto whole = inner()->allocate(bytes + (2 * guard_bytes));
    // A signalling NaN, in float32 and bfloat16, which arithmetic changes. It varies, so that a
    // copy from one guard to another shows too.
    const auto payload = static_cast<std::uint16_t>(0xff81 + (allocations_++ % 63));
    const std::vector poison((bytes / 2) + 1 + guard_bytes, payload);
    const auto all = std::as_bytes(std::span(poison)).first(bytes + (2 * guard_bytes));
    inner()->upload(all, whole->first());
    auto made = std::make_shared<guarded_memory>();
    made->device = inner();
    made->whole = std::move(whole);
    made->bytes = bytes;
    made->guards[0].assign_range(all.first(guard_bytes));
    made->guards[1].assign_range(all.last(guard_bytes));
    made->on_damage = on_damage_;
    return made;
  }

  /// A line has the file, the entry, three numbers of threads, and names and values, between tabs.
  void observe(std::span<const gpu::launch> launches) override {
    const char* const log = std::getenv("STARLING_TEST_KERNEL_LOG");
    if (log == nullptr) return;
    const std::scoped_lock lock(mutex_);
    for (const auto& one : launches) {
      const auto& [file, entry, constants, threads] = one.kernel;
      if (one.product || !logged_.insert(one.kernel).second) continue;
      auto line =
          std::format("{}\t{}\t{}\t{}\t{}", file, entry, threads[0], threads[1], threads[2]);
      for (const auto& [name, value] : constants) line += std::format("\t{}\t{}", name, value);
      std::ofstream(log, std::ios::app) << line + '\n';
    }
  }

  gpu::device_facts facts_ = inner()->facts();
  report on_damage_;
  std::atomic<unsigned> allocations_;
  std::mutex mutex_;
  std::set<gpu::kernel_request> logged_;
};

/// Passes on `calls` calls, among them replays, and then fails for good.
class failing_device final : public forwarding_device {
 public:
  failing_device(std::shared_ptr<gpu::device> real, std::int64_t calls)
      : forwarding_device(std::move(real)), calls_left_(calls) {}
  void fail_after(std::int64_t calls) { calls_left_ = calls; }

 private:
  void before_call() override {
    if (calls_left_-- <= 0)
      throw gpu::device_error(gpu::device_error::kind::failed, "the test device has failed");
  }
  std::atomic<std::int64_t> calls_left_;
};

struct idle_kernel final : gpu::compiled_kernel {
  void enqueue(const gpu::launch& /*what*/) const override {}
};

struct idle_queue : gpu::device_queue {
  std::uint64_t end = gpu::range_allocator::alignment;

  [[nodiscard]] gpu::device_facts facts() const override {
    return {.name = "a device that does nothing",
            .memory_bytes = std::uint64_t{1} << 40U,
            .shared_bytes = 48U << 10U,
            .has_doubles = true};
  }
  void grow(gpu::range_allocator& free, std::uint64_t bytes) override {
    free.add({.first = std::exchange(end, end + bytes), .size = bytes});
  }
  void upload(std::span<const std::byte> /*from*/, gpu::address /*to*/) override {}
  void download(gpu::address /*from*/, std::span<std::byte> to) override {
    std::ranges::fill(to, std::byte{});
  }
  void finish() override {}
  std::unique_ptr<gpu::compiled_kernel> compile(const gpu::kernel_request& /*request*/,
                                                const std::string& /*text*/) override {
    return std::make_unique<idle_kernel>();
  }
  [[nodiscard]] bool multiplies_bfloat16() const override { return true; }
  gpu::queue_work plan(const gpu::library_product& /*product*/) override {
    return [] {};
  }
  gpu::queue_work record(gpu::queue_work /*work*/) override {
    return [] {};
  }
};

/// A GPU that takes no time, for measuring the host's cost. It counts, and downloads zeros.
inline std::shared_ptr<gpu::device> idle_device() {
  return gpu::make_queued_device(std::make_unique<idle_queue>(), gpu::default_kernel_files());
}

/// The first device of each driver that is present, without guards. It fails the test if there is
/// none, or none of a driver that STARLING_TEST_DRIVER names: `opencl` or `cuda`, the only one
/// then.
inline std::vector<std::shared_ptr<gpu::device>> open_each_driver(const gpu::kernel_files& files) {
  const char* const only = std::getenv("STARLING_TEST_DRIVER");
  std::vector<std::shared_ptr<gpu::device>> found;
  std::string missing;
  for (const auto& [name, driver] :
       {std::pair{"opencl", gpu::driver_kind::opencl}, std::pair{"cuda", gpu::driver_kind::cuda}}) {
    if (only != nullptr && std::string_view(only) != name) continue;
    try {
      found.push_back(gpu::open_device(driver, 0, files));
    } catch (const gpu::device_error& error) {
      if (error.cause != gpu::device_error::kind::unavailable) throw;
      missing += std::string(error.what()) + '\n';
    }
  }
  REQUIRE_MESSAGE(!found.empty(), missing);
  return found;
}

/// A guarded device for each driver that is present. Each call gives new ones, whose usage begins
/// at 0, but they share the kernels that have been compiled.
inline std::vector<std::shared_ptr<gpu::device>> devices() {
  // Never destroyed: the drivers' own destructors may have run by then.
  static const auto& real = *new auto(open_each_driver(gpu::default_kernel_files()));
  std::vector<std::shared_ptr<gpu::device>> guarded;
  for (const auto& one : real) guarded.push_back(std::make_shared<guarded_device>(one));
  return guarded;
}

template <class Element>
gpu::memory upload_all(gpu::device& on, const std::vector<Element>& values) {
  auto held = on.allocate(values.size() * sizeof(Element));
  on.upload(std::as_bytes(std::span(values)), held->first());
  return held;
}

template <class Element>
std::vector<Element> download_all(gpu::device& on, gpu::address first, std::size_t count) {
  std::vector<Element> values(count);
  on.download(first, std::as_writable_bytes(std::span(values)));
  return values;
}

}  // namespace support
