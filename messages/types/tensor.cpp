#include "messages/types/tensor.hpp"

#include <algorithm>
#include <atomic>
#include <bit>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <map>
#include <memory>
#include <mutex>
#include <new>
#include <stdexcept>
#include <vector>

#include "messages/assertion.hpp"
#include "messages/instruction_sets.hpp"
#include "messages/types/blake3.hpp"
#include "messages/types/device_arithmetic.hpp"
#include "messages/types/storage/block_pool.hpp"

namespace starling::messages {

namespace {

constexpr std::size_t alignment = block_pool::alignment;
constexpr std::size_t short_header = 16;        // bytes
constexpr std::size_t aligned_from = 16;        // elements
constexpr std::size_t pooled_from = 64 * 1024;  // bytes; below, malloc keeps pages itself

/// The hashes of ranges of one storage. The lock is held while a chunk is hashed, so threads that
/// want the same chunks wait for each other instead of repeating the work.
struct hash_memo {
  std::mutex mutex;
  std::map<std::pair<const std::byte*, std::size_t>, tensor::hash> by_range;
};

/// Elements on a device, and their copy on the host once that has been needed.
struct device_elements {
  std::shared_ptr<const device_storage> storage;
  std::size_t size = 0;
  std::mutex mutex{};
  std::atomic<bool> has_copy = false;
  tensor copy{};

  const tensor& on_host() {
    if (has_copy.load(std::memory_order_acquire)) return copy;
    const std::lock_guard lock(mutex);
    if (!has_copy.load(std::memory_order_relaxed)) {
      auto downloaded = tensor::uninitialised(size);
      storage->download(downloaded.mutate());
      copy = std::move(downloaded);
      has_copy.store(true, std::memory_order_release);
    }
    return copy;
  }
};

/// Follows the header of a tensor on a device.
struct device_part {
  std::shared_ptr<device_elements> elements;
  std::size_t first = 0;
};

}  // namespace

/// The header of a storage, whose elements follow it, of a view, or of elements on a device.
struct tensor::block {
  enum class finiteness : std::uint8_t { unknown, finite, not_finite };
  enum class placement : std::uint8_t { plain, pooled, view, device };

  /// Follows the header of a view or of a pooled storage.
  struct extension {
    block* storage = nullptr;               ///< Of a view, which is one of its owners.
    std::byte* first = nullptr;             ///< Of a view.
    std::atomic<hash_memo*> memo{nullptr};  ///< Of a storage; made when it is first hashed.
  };

  std::atomic<std::uint32_t> owners{1};
  std::atomic<finiteness> known{finiteness::unknown};
  messages::precision of = messages::precision::float32;
  placement placed = placement::plain;
  std::size_t size = 0;

  extension& extended() { return *std::launder(reinterpret_cast<extension*>(this + 1)); }
  device_part& on_device() { return *std::launder(reinterpret_cast<device_part*>(this + 1)); }
  [[nodiscard]] bool is(placement one) const { return placed == one; }
  block& storage() { return is(placement::view) ? *extended().storage : *this; }

  static block* for_device(device_part part, std::size_t size, finiteness known) {
    void* memory = std::malloc(sizeof(block) + sizeof(device_part));
    if (memory == nullptr) throw std::bad_alloc();
    auto* made = new (memory) block;
    made->size = size;
    made->known = known;
    made->placed = placement::device;
    new (made + 1) device_part(std::move(part));
    return made;
  }
  /// Null for a small storage, which is hashed anew each time.
  hash_memo* memo() {
    if (is(placement::device)) return on_device().elements->on_host().block_->memo();
    if (!storage().is(placement::pooled)) return nullptr;
    auto& place = storage().extended().memo;
    hash_memo* present = place.load();
    if (present != nullptr) return present;
    auto fresh = std::make_unique<hash_memo>();
    return place.compare_exchange_strong(present, fresh.get()) ? fresh.release() : present;
  }
  void forget_hashes() {
    if (is(placement::pooled)) delete extended().memo.exchange(nullptr);
  }
};

namespace {

constexpr std::size_t element_bytes(precision of) {
  return of == precision::float64 ? sizeof(double) : sizeof(float);
}

/// Points are many, small, and no matter for vector units: they take no more than they need.
constexpr bool aligned(std::size_t size, precision of) {
  return size >= (of == precision::float32 ? aligned_from : pooled_from / sizeof(double));
}

constexpr std::size_t header_bytes(std::size_t size, precision of) {
  return aligned(size, of) ? alignment : short_header;
}

constexpr std::size_t total_bytes(std::size_t size, precision of) {
  const std::size_t bytes = header_bytes(size, of) + size * element_bytes(of);
  return aligned(size, of) ? (bytes + alignment - 1) / alignment * alignment : bytes;
}

/// Exponent bits all ones means NaN or infinite; comparing integers vectorises everywhere.
bool all_finite(std::span<const double> values) {
  constexpr std::uint64_t exponent = 0x7ff0000000000000U;
  std::uint64_t bad = 0;
  for (const double v : values) {
    bad |= static_cast<std::uint64_t>((std::bit_cast<std::uint64_t>(v) & exponent) == exponent);
  }
  return bad == 0;
}

/// The same of a model, which every round looks at for each member.
STARLING_EACH_SET bool all_finite(const float* values, std::size_t size) {
  std::int32_t most = 0;
#pragma GCC unroll 4
  for (std::size_t i = 0; i < size; ++i) {
    const std::int32_t magnitude = __builtin_bit_cast(std::int32_t, values[i]) & 0x7fffffff;
    most = magnitude > most ? magnitude : most;
  }
  return most < 0x7f800000;
}

std::span<const std::byte> chunk_at(std::span<const std::byte> bytes, std::size_t first) {
  return bytes.subspan(first, std::min(tensor::chunk_bytes, bytes.size() - first));
}

bool is_finite_throughout(const tensor& t) {
  if (const auto device = t.is_on_host() ? nullptr : arithmetic_of(t)) return device->all_finite(t);
  return t.precision() == precision::float64 ? all_finite(t.doubles())
                                             : all_finite(t.values().data(), t.size());
}

/// The device that has both, unless the host has both too.
std::shared_ptr<const device_arithmetic> common_device(const tensor& a, const tensor& b) {
  const auto *first = a.device().storage, *second = b.device().storage;
  if (first == nullptr || second == nullptr || first->owner() != second->owner()) return nullptr;
  return a.is_on_host() && b.is_on_host() ? nullptr : first->arithmetic();
}

void expect(bool fine) {
  STARLING_ASSERT(fine, "a tensor of the other precision was expected");
}

}  // namespace

tensor::block* tensor::allocate(std::size_t size, messages::precision of) {
  if (size == 0) return nullptr;
  const std::size_t bytes = total_bytes(size, of);
  const bool pooled = size * element_bytes(of) >= pooled_from;
  void* memory = nullptr;
  if (pooled) {
    memory = tensor_pool().take(bytes);
  } else {
    memory = aligned(size, of) ? std::aligned_alloc(alignment, bytes) : std::malloc(bytes);
  }
  if (memory == nullptr) throw std::bad_alloc();
  auto* b = new (memory) block;
  b->size = size;
  b->of = of;
  b->placed = pooled ? block::placement::pooled : block::placement::plain;
  if (pooled) new (b + 1) block::extension;
  return b;
}

void tensor::release(block* b) noexcept {
  while (b != nullptr && b->owners.fetch_sub(1, std::memory_order_acq_rel) == 1) {
    block* const viewed = b->is(block::placement::view) ? &b->storage() : nullptr;
    b->forget_hashes();
    if (b->is(block::placement::device)) std::destroy_at(&b->on_device());
    if (b->is(block::placement::pooled)) {
      tensor_pool().give(b, total_bytes(b->size, b->of));
    } else {
      std::free(b);
    }
    b = viewed;
  }
}

std::byte* tensor::data(block* b) {
  static_assert(sizeof(block) <= short_header);
  static_assert(sizeof(block) + sizeof(block::extension) <= alignment);
  if (b == nullptr) return nullptr;
  if (b->is(block::placement::view)) return b->extended().first;
  if (b->is(block::placement::device)) {
    const auto& [elements, first] = b->on_device();
    return data(elements->on_host().block_) + first * sizeof(float);
  }
  return reinterpret_cast<std::byte*>(b) + header_bytes(b->size, b->of);
}

tensor::tensor(std::size_t size) : block_(allocate(size, precision::float32)) {
  if (size > 0) std::memset(data(block_), 0, size * sizeof(float));
}

tensor::tensor(std::span<const float> values)
    : block_(allocate(values.size(), precision::float32)) {
  if (!values.empty()) std::memcpy(data(block_), values.data(), values.size_bytes());
}

tensor::tensor(std::span<const double> values)
    : block_(allocate(values.size(), precision::float64)) {
  if (!values.empty()) std::memcpy(data(block_), values.data(), values.size_bytes());
}

tensor tensor::uninitialised(std::size_t size, messages::precision of) {
  tensor t;
  t.block_ = allocate(size, of);
  return t;
}

tensor tensor::on_device(std::shared_ptr<const device_storage> storage, std::size_t size,
                         std::optional<bool> all_finite) {
  STARLING_ASSERT(storage != nullptr, "a tensor on a device needs a storage");
  using enum block::finiteness;
  tensor t;
  if (size == 0) return t;
  t.block_ = block::for_device({std::make_shared<device_elements>(std::move(storage), size)}, size,
                               all_finite ? (*all_finite ? finite : not_finite) : unknown);
  return t;
}

tensor tensor::with_device_copy(std::shared_ptr<const device_storage> storage) const {
  expect(precision() == messages::precision::float32);
  auto both = on_device(std::move(storage), size(), std::nullopt);
  if (both.empty()) return both;
  both.block_->known = block_->known.load(std::memory_order_relaxed);
  auto& elements = *both.block_->on_device().elements;
  elements.copy = *this;
  elements.has_copy = true;
  return both;
}

device_range tensor::device() const {
  if (block_ == nullptr || !block_->is(block::placement::device)) return {};
  return {block_->on_device().elements->storage.get(), block_->on_device().first};
}

bool tensor::is_on_host() const {
  return device().storage == nullptr || block_->on_device().elements->has_copy;
}

tensor::tensor(const tensor& other) noexcept : block_(other.block_) {
  if (block_ != nullptr) block_->owners.fetch_add(1, std::memory_order_relaxed);
}

tensor::~tensor() {
  release(block_);
}

std::size_t tensor::size() const {
  return block_ == nullptr ? 0 : block_->size;
}

precision tensor::precision() const {
  return block_ == nullptr ? messages::precision::float32 : block_->of;
}

std::span<const float> tensor::values() const {
  if (block_ == nullptr) return {};
  expect(block_->of == messages::precision::float32);
  return {reinterpret_cast<const float*>(data(block_)), size()};
}

std::span<const double> tensor::doubles() const {
  if (block_ == nullptr) return {};
  expect(block_->of == messages::precision::float64);
  return {reinterpret_cast<const double*>(data(block_)), size()};
}

std::span<const std::byte> tensor::bytes() const {
  return {data(block_), size() * element_bytes(precision())};
}

void tensor::own() {
  if (block_ == nullptr) return;
  if (block_->is(block::placement::view) || block_->is(block::placement::device) ||
      block_->owners.load(std::memory_order_acquire) != 1) {
    auto copy = uninitialised(size(), precision());
    std::memcpy(data(copy.block_), data(block_), bytes().size());
    *this = std::move(copy);
  }
  block_->known.store(block::finiteness::unknown, std::memory_order_relaxed);
  block_->forget_hashes();
}

std::span<float> tensor::mutate() {
  if (block_ == nullptr) return {};
  expect(block_->of == messages::precision::float32);
  own();
  return {reinterpret_cast<float*>(data(block_)), size()};
}

std::span<double> tensor::mutate_doubles() {
  if (block_ == nullptr) return {};
  expect(block_->of == messages::precision::float64);
  own();
  return {reinterpret_cast<double*>(data(block_)), size()};
}

bool operator==(const tensor& a, const tensor& b) {
  if (a.same_storage(b)) return true;
  if (a.size() != b.size()) return false;
  if (const auto device = common_device(a, b)) return device->same_bits(a, b);
  const auto x = a.bytes();
  const auto y = b.bytes();
  if (x.size() != y.size() || a.precision() != b.precision()) return false;
  return x.empty() || std::memcmp(x.data(), y.data(), x.size()) == 0;
}

bool tensor::all_finite() const {
  if (block_ == nullptr) return true;
  if (block_->storage().known.load(std::memory_order_relaxed) == block::finiteness::finite) {
    return true;
  }
  auto known = block_->known.load(std::memory_order_relaxed);
  if (known == block::finiteness::unknown) {
    const bool fine = is_finite_throughout(*this);
    known = fine ? block::finiteness::finite : block::finiteness::not_finite;
    block_->known.store(known, std::memory_order_relaxed);
  }
  return known == block::finiteness::finite;
}

bool tensor::same_range(const tensor& other) const {
  if (size() != other.size()) return false;
  const auto mine = device(), theirs = other.device();
  if (mine.storage == nullptr && theirs.storage == nullptr)
    return data(block_) == data(other.block_);
  return mine.storage == theirs.storage && mine.first == theirs.first;
}

tensor tensor::slice(std::size_t first, std::size_t count) const {
  if (first > size() || count > size() - first) {
    throw std::out_of_range("a slice reaches beyond its tensor");
  }
  if (count == 0) return {};
  if (count == size()) return *this;
  if (block_->is(block::placement::device) && first % slice_alignment == 0) {
    using enum block::finiteness;
    const auto& whole = block_->on_device();
    tensor part;
    part.block_ = block::for_device({whole.elements, whole.first + first}, count,
                                    block_->known == finite ? finite : unknown);
    return part;
  }
  auto* const begin = data(block_) + first * element_bytes(block_->of);
  if (first % slice_alignment != 0) {
    auto copy = uninitialised(count, block_->of);
    std::memcpy(data(copy.block_), begin, copy.bytes().size());
    return copy;
  }
  void* memory = std::malloc(sizeof(block) + sizeof(block::extension));
  if (memory == nullptr) throw std::bad_alloc();
  tensor part;
  part.block_ = new (memory) block;
  part.block_->size = count;
  part.block_->of = block_->of;
  part.block_->placed = block::placement::view;
  new (part.block_ + 1) block::extension{&block_->storage(), begin};
  block_->storage().owners.fetch_add(1, std::memory_order_relaxed);
  return part;
}

std::vector<tensor::hash> tensor::chunk_hashes() const {
  std::vector<hash> hashes;
  const auto all = bytes();
  auto* const memo = all.empty() ? nullptr : block_->memo();
  for (std::size_t first = 0; first < all.size(); first += chunk_bytes) {
    const auto chunk = chunk_at(all, first);
    if (memo == nullptr) {
      hashes.push_back(blake3(chunk));
      continue;
    }
    const std::lock_guard lock(memo->mutex);
    const auto [place, missing] = memo->by_range.try_emplace({chunk.data(), chunk.size()});
    if (missing) place->second = blake3(chunk);
    hashes.push_back(place->second);
  }
  return hashes;
}

tensor::hash tensor::digest() const {
  const auto hashes = chunk_hashes();
  return blake3(std::as_bytes(std::span(hashes)));
}

void tensor::assume_chunk_hashes(std::span<const hash> verified) const {
  const auto all = bytes();
  STARLING_ASSERT(verified.size() == (all.size() + chunk_bytes - 1) / chunk_bytes,
                  "a tensor needs one hash for each of its chunks");
  auto* const memo = all.empty() ? nullptr : block_->memo();
  if (memo == nullptr) return;
  const std::lock_guard lock(memo->mutex);
  for (std::size_t i = 0; i < verified.size(); ++i) {
    const auto chunk = chunk_at(all, i * chunk_bytes);
    memo->by_range.insert_or_assign({chunk.data(), chunk.size()}, verified[i]);
  }
}

}  // namespace starling::messages
