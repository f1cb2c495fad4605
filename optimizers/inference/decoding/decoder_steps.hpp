#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <variant>
#include <vector>

#include "optimizers/networks/network.hpp"

/// A step takes one row of numbers for each position. Each `offset` is into the parameters of the
/// whole network.
namespace starling::optimizers::decoder_step {

/// The row of the token plus the row of its position.
struct embed {
  std::size_t offset;
  std::size_t tokens;
  std::size_t width;
};
/// x W + b, and with a `rank` also x A B. The parameters are in this order.
struct affine {
  std::size_t offset;
  std::size_t inputs;
  std::size_t outputs;
  std::size_t rank = 0;
};
/// From queries, keys and values to what each position gathers.
struct attend {
  std::size_t heads;
  std::size_t channels;
};
/// A layer that was made for one position, and takes each row as an example.
struct pointwise {
  std::size_t offset;
  std::shared_ptr<const layer> of_one_position;
};
struct begin_residual {};
/// Adds the rows of the matching `begin_residual`.
struct end_residual {
  std::optional<affine> shortcut;
};
/// The products with all rows of a tied embedding.
struct unembed {
  embed table;
};

using any = std::variant<embed, affine, attend, pointwise, begin_residual, end_residual, unembed>;

}  // namespace starling::optimizers::decoder_step

namespace starling::optimizers {

/// The forward pass of a network that reads text. None if a layer other than attention mixes
/// positions, as a wide convolution or a group normalisation does: a new token then changes the
/// outputs of earlier ones.
std::optional<std::vector<decoder_step::any>> decoder_steps(const network& decoder);

}  // namespace starling::optimizers
