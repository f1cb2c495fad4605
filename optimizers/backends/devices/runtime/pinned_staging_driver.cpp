#include "optimizers/backends/devices/runtime/pinned_staging_driver.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

namespace starling::optimizers::devices {

pinned_staging::pinned_staging(const cuda_context& context) : context_(context) {
  const auto& cu = context.api();
  for (auto* one : {&current_, &other_}) {
    one->bytes = context.create(cu.cuMemHostAlloc, cu.cuMemFreeHost, buffer_bytes, 0U);
    one->done = context.create(cu.cuEventCreate, cu.cuEventDestroy_v2, cu_event_disable_timing);
  }
}

void pinned_staging::upload(std::span<const std::byte> from, address to) {
  constexpr std::size_t line = 256;
  while (!from.empty()) {
    if (used_ == buffer_bytes) swap_buffers();
    const auto count = std::min(from.size(), buffer_bytes - used_);
    auto* const staged = static_cast<std::byte*>(current_.bytes.get()) + used_;
    std::memcpy(staged, from.data(), count);
    context_.call(context_.api().cuMemcpyHtoDAsync_v2, to, staged, count, context_.stream());
    used_ += (count + line - 1) / line * line;
    from = from.subspan(count);
    to += count;
  }
}

void pinned_staging::download(address from, std::span<std::byte> to) {
  // The stream's order keeps these copies from overwriting what an upload has yet to read.
  std::span<std::byte> pending;  // whose bytes are on their way to the other buffer
  while (!to.empty()) {
    const auto part = to.first(std::min(to.size(), buffer_bytes));
    context_.call(context_.api().cuMemcpyDtoHAsync_v2, current_.bytes.get(), from, part.size(),
                  context_.stream());
    swap_buffers();
    if (!pending.empty()) std::memcpy(pending.data(), current_.bytes.get(), pending.size());
    pending = part;
    to = to.subspan(part.size());
    from += part.size();
  }
  context_.call(context_.api().cuStreamSynchronize, context_.stream());
  if (!pending.empty()) std::memcpy(pending.data(), other_.bytes.get(), pending.size());
}

void pinned_staging::swap_buffers() {
  context_.call(context_.api().cuEventRecord, current_.done.get(), context_.stream());
  context_.call(context_.api().cuEventSynchronize, other_.done.get());
  std::swap(current_, other_);
  used_ = 0;
}

}  // namespace starling::optimizers::devices
