#pragma once

#include <cstddef>
#include <memory>
#include <mutex>
#include <span>
#include <vector>

namespace starling::optimizers {

/// A buffer for the duration of one step. It is reused, and holds what its last user left in it.
///
/// Small buffers stay with their thread, and so in its core's cache. Large ones are shared by all
/// threads: an actor runs on any of them, and would otherwise leave a copy on each. `Use` keeps
/// buffers of one type but of different sizes apart. Workspaces may be nested.
template <class Buffer, class Use = Buffer>
class workspace {
 public:
  static constexpr std::size_t small_numbers_max = std::size_t{1} << 22U;

  /// `numbers` is about how many floats the step needs.
  explicit workspace(std::size_t numbers) : is_shared_(numbers > small_numbers_max) {
    if (is_shared_) {
      const std::scoped_lock lock(shared().mutex);
      buffer_ = take(shared().idle);
    } else {
      buffer_ = take(own().idle);
    }
  }

  ~workspace() {
    if (is_shared_) {
      own().has_shared = true;
      const std::scoped_lock lock(shared().mutex);
      shared().idle.push_back(std::move(buffer_));
    } else {
      own().idle.push_back(std::move(buffer_));
    }
  }

  workspace(const workspace&) = delete;
  workspace& operator=(const workspace&) = delete;

  Buffer& operator*() const { return *buffer_; }
  Buffer* operator->() const { return buffer_.get(); }

 private:
  using buffers = std::vector<std::unique_ptr<Buffer>>;

  struct shared_buffers {
    std::mutex mutex;
    buffers idle;
  };

  struct thread_buffers {
    buffers idle;
    bool has_shared = false;

    /// The threads of a run end with it, and its memory must not outlive it.
    ~thread_buffers() {
      if (!has_shared) return;
      const std::scoped_lock lock(shared().mutex);
      shared().idle.clear();
    }
  };

  static shared_buffers& shared() {
    static auto* const all = new shared_buffers;  // never destroyed: threads may end after main
    return *all;
  }

  static thread_buffers& own() {
    thread_local thread_buffers mine;
    return mine;
  }

  static std::unique_ptr<Buffer> take(buffers& idle) {
    if (idle.empty()) return std::make_unique<Buffer>();
    auto last = std::move(idle.back());
    idle.pop_back();
    return last;
  }

  bool is_shared_;
  std::unique_ptr<Buffer> buffer_;
};

/// A workspace of exactly `count` floats, which may hold anything.
template <class Use>
class float_workspace {
 public:
  explicit float_workspace(std::size_t count) : buffer_(count), count_(count) {
    if (buffer_->size() < count) buffer_->resize(count);
  }

  [[nodiscard]] std::span<float> values() const { return {buffer_->data(), count_}; }

  /// Frees an idle buffer that has served for `count` floats.
  static void release(std::size_t count) {
    *workspace<std::vector<float>, Use>(count) = std::vector<float>();
  }

 private:
  workspace<std::vector<float>, Use> buffer_;
  std::size_t count_;
};

/// For the gradient of a step.
using gradient_workspace = float_workspace<struct step_gradient>;

}  // namespace starling::optimizers
