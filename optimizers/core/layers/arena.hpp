#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>
#include <new>
#include <vector>

namespace starling::optimizers {

/// Memory that is taken and given back like a stack, and reused by the next step: once it has
/// grown, nothing is allocated any more.
class arena {
 public:
  /// Gives back all that was taken since it was made.
  class scope {
   public:
    explicit scope(arena& of) : of_(of), block_(of.block_), used_(of.used_) {}
    ~scope() {
      of_.block_ = block_;
      of_.used_ = used_;
    }
    scope(const scope&) = delete;
    scope& operator=(const scope&) = delete;

   private:
    arena& of_;
    std::size_t block_, used_;
  };

  /// `count` numbers that hold anything, until the scope around it ends.
  float* take(std::size_t count) {
    count = (count + 15) / 16 * 16;  // each array begins with a cache line
    while (block_ < blocks_.size() && used_ + count > blocks_[block_].size) {
      ++block_;
      used_ = 0;
    }
    if (block_ == blocks_.size()) {
      // Room that is never touched costs nothing. Without it, the same array would need a second
      // block whenever something small was taken before it.
      const std::size_t size = std::max(count + std::min(3 * count, spare_max), block_min);
      blocks_.push_back({numbers(new (line) float[size]), size});
    }
    float* const out = blocks_[block_].data.get() + used_;
    used_ += count;
    return out;
  }

 private:
  static constexpr std::size_t block_min = std::size_t{1} << 20U;
  static constexpr std::size_t spare_max = std::size_t{1} << 27U;
  static constexpr std::align_val_t line{64};
  struct release {
    void operator()(float* first) const { ::operator delete[](first, line); }
  };
  using numbers = std::unique_ptr<float[], release>;
  struct block {
    numbers data;
    std::size_t size;
  };
  std::vector<block> blocks_;
  std::size_t block_ = 0;  ///< The one that is taken from.
  std::size_t used_ = 0;   ///< Of it.
};

}  // namespace starling::optimizers
