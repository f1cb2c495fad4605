#pragma once

#include <memory>
#include <vector>

namespace starling::messages {

/// A vector that most of a million owners never fill: one pointer until `edit` is called.
template <class Item>
class lazy_vector {
 public:
  [[nodiscard]] bool empty() const { return !items_ || items_->empty(); }
  [[nodiscard]] const std::vector<Item>& view() const {
    static const std::vector<Item> none;
    return items_ ? *items_ : none;
  }
  std::vector<Item>& edit() {
    if (!items_) items_ = std::make_unique<std::vector<Item>>();
    return *items_;
  }
  /// Leaves it empty.
  std::vector<Item> take() {
    const auto taken = std::move(items_);
    return taken ? std::move(*taken) : std::vector<Item>();
  }

 private:
  std::unique_ptr<std::vector<Item>> items_;
};

}  // namespace starling::messages
