#include "actors/exchange/ranges/range_result.hpp"

#include <algorithm>
#include <utility>

namespace starling::actors {

void range_result::add(const range_layout& layout, std::size_t index, jury::verdict part) {
  auto& range = part.combined.value();
  const auto values = std::exchange(range.parameters, {});
  if (index == 0) {  // all but the parameters and the shares is the same for every range
    combined_ = std::move(range);
    combined_.parameters = messages::tensor::uninitialised(layout.elements);
    refused_ = std::move(part.refused);
  }
  std::ranges::copy(values.values(),
                    combined_.parameters.mutate().subspan(layout.begin(index)).begin());
  add_shares(std::move(part.counted), values.size());
}

/// A rule reports no shares for a range in which all updates are equal.
void range_result::add_shares(std::vector<counted_proposal> part, std::size_t elements) {
  if (part.empty()) return;
  counted_elements_ += elements;
  if (counted_.size() != part.size()) {
    counted_ = std::move(part);
    return;
  }
  const auto weight = static_cast<float>(elements) / static_cast<float>(counted_elements_);
  for (std::size_t i = 0; i < part.size(); ++i) {
    counted_[i].share += weight * (part[i].share - counted_[i].share);
  }
}

jury::verdict range_result::take() {
  return {std::move(combined_), {}, std::move(refused_), std::move(counted_)};
}

}  // namespace starling::actors
