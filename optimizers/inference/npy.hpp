#pragma once

#include <cstddef>
#include <span>
#include <string>

#include "messages/types/tensor.hpp"

namespace starling::optimizers {

/// The bytes of a .npy file, version 1.0: little-endian floats of 4 or 8 bytes in C order.
///
/// Law: reading it back gives the same shape and values.
std::string to_npy(std::span<const std::size_t> shape, std::span<const float> values,
                   std::size_t value_bytes);

/// The same of a model, as exact as it is. Shape: d.
std::string to_npy(const messages::tensor& model);

}  // namespace starling::optimizers
