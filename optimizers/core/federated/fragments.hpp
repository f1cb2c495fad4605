#pragma once

#include <algorithm>
#include <cstddef>

#include "messages/types/strong.hpp"
#include "messages/types/tensor.hpp"

namespace starling::optimizers {

/// Which part of a model travels in a round: `count` ranges of nearly one size, in turn. With one
/// fragment, tensors of any size and precision pass as they are.
struct fragments {
  std::size_t count = 1;
  std::size_t dimension = 0;  ///< d, at least `count`.

  [[nodiscard]] std::size_t index(messages::round_number r) const { return r.value % count; }
  [[nodiscard]] std::size_t begin(messages::round_number r) const {
    return index(r) * dimension / count;
  }
  [[nodiscard]] std::size_t size(messages::round_number r) const {
    return (index(r) + 1) * dimension / count - begin(r);
  }
  /// Of what is no whole model: itself.
  [[nodiscard]] messages::tensor of(messages::tensor whole, messages::round_number r) const {
    if (count == 1 || whole.size() != dimension) return whole;
    return messages::tensor(whole.values().subspan(begin(r), size(r)));
  }
  /// `whole` with the round's fragment replaced.
  [[nodiscard]] messages::tensor with(messages::tensor whole, const messages::tensor& fragment,
                                      messages::round_number r) const {
    if (!is_fragment(fragment, r)) return fragment;
    std::ranges::copy(fragment.values(), whole.mutate().subspan(begin(r)).begin());
    return whole;
  }
  [[nodiscard]] bool is_fragment(const messages::tensor& told, messages::round_number r) const {
    return count > 1 && told.size() == size(r);
  }
};

}  // namespace starling::optimizers
