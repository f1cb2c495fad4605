#pragma once

#include <cstring>

#include "messages/types/tensor.hpp"

namespace starling::messages {

/// Begins to load the header of a tensor's storage, which holds its size and its owners.
inline void prefetch_storage(const tensor& of) {
  const void* storage = nullptr;
  static_assert(sizeof of == sizeof storage, "a tensor is one pointer");
  std::memcpy(static_cast<void*>(&storage), static_cast<const void*>(&of), sizeof storage);
  __builtin_prefetch(storage, 1);
}

}  // namespace starling::messages
