#include "optimizers/datasets/array/halves.hpp"

#include <algorithm>
#include <cmath>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/core/data/scaling.hpp"
#include "optimizers/core/data/split.hpp"

namespace starling::optimizers {
namespace {

using starling::dataset::scaling;

constexpr float byte_max = 255;
/// What lies no further from 0 is learned from, and learned, as well as any.
constexpr float small_max = 10;

bool all_whole(const std::vector<float>& values) {
  return std::ranges::all_of(values, [](float x) { return x == std::floor(x); });
}

/// The lowest value and the width of pixels.
struct pixel_range {
  float low = 0;
  float width = byte_max;
};

pixel_range range_of(const std::vector<float>& inputs) {
  const auto [least, greatest] = std::ranges::minmax(inputs);
  const bool bytes = least >= 0 && greatest > byte_max / 2 && greatest <= byte_max;
  const float low = std::min(least, 0.0F);
  if (bytes && all_whole(inputs)) return {};
  return {low, greatest > low ? greatest - low : 1};
}

/// Divides, because a product with 1 / 255 is another number now and then.
void divide(dataset& data, pixel_range by) {
  for (float& x : data.inputs) x = (x - by.low) / by.width;
}

/// The halves are nobody else's yet.
data_split to_one_size(data_split halves, scaling how, input_kind what) {
  const auto train = std::const_pointer_cast<dataset>(halves.train);
  const auto test = std::const_pointer_cast<dataset>(halves.test);
  const auto chosen = [how](const std::vector<float>& values, scaling otherwise) {
    const bool small =
        std::ranges::all_of(values, [](float x) { return std::abs(x) <= small_max; });
    return how != scaling::found_out ? how : small ? scaling::none : otherwise;
  };
  halves.target = find_target_scaling(*train, chosen(train->targets, scaling::standard));
  apply(halves.target, *train);
  apply(halves.target, *test);
  const bool bytes = what == input_kind::bytes && how == scaling::found_out;
  how = bytes ? scaling::range : chosen(train->inputs, scaling::range);
  if (how == scaling::none) return halves;
  if (how == scaling::range && what != input_kind::columns) {
    const auto by = what == input_kind::bytes ? pixel_range{} : range_of(train->inputs);
    divide(*train, by);
    divide(*test, by);
    halves.scaling = alike(train->features, by.low, 1 / by.width);
    if (what == input_kind::pixels) {
      halves.remarks.push_back("inputs from " + std::to_string(std::lround(by.low)) + " to " +
                               std::to_string(std::lround(by.low + by.width)) +
                               " were brought to 0 … 1 (data.scale)");
    }
    return halves;
  }
  halves.scaling = find_scaling(*train, how);
  apply(halves.scaling, *train);
  apply(halves.scaling, *test);
  halves.remarks.push_back("each input was brought to one size by itself (data.scale)");
  return halves;
}

std::string listed(const std::vector<std::string>& names) {
  constexpr std::size_t shown_max = 12;
  std::string out = std::to_string(names.size()) + " classes: ";
  for (std::size_t i = 0; i < std::min(names.size(), shown_max); ++i) {
    out += (i == 0 ? "" : ", ") + names[i];
  }
  return out + (names.size() > shown_max ? " …" : "");
}

}  // namespace

input_kind kind_of(const stored_array& inputs) {
  if (inputs.shape.size() > 2) return input_kind::pixels;
  const auto [least, greatest] = std::ranges::minmax(inputs.values);
  const bool pixels = least >= 0 && greatest <= byte_max && all_whole(inputs.values);
  return pixels ? input_kind::pixels : input_kind::columns;
}

messages::result<data_split, data_error> make_halves(dataset train, std::optional<dataset> test,
                                                     const halving& how) {
  if (test && test->features != train.features) {
    return messages::failure{data_error{.expected = std::to_string(train.features) +
                                                    " numbers in each example to test on, as in " +
                                                    "those of " + train.name,
                                        .found = std::to_string(test->features)}};
  }
  if (train.classes > 0) {
    auto done = test ? number_classes({&train, &*test}) : number_classes({&train});
    if (!done) return messages::failure{done.error()};
  }
  data_split halves;
  if (test) {
    halves.train = std::make_shared<dataset>(std::move(train));
    halves.test = std::make_shared<dataset>(*std::move(test));
  } else {
    // Splitting copies every example.
    if (auto wrong = memory_error(train.name, train.inputs.size() * sizeof(float))) {
      return messages::failure{*std::move(wrong)};
    }
    auto drawn = (how.by_position ? split : split_by_hash)(train, how.test_fraction, how.seed);
    if (!drawn) return drawn;
    halves = *std::move(drawn);
    halves.is_split_by_position = how.by_position;
  }
  const auto& names = halves.train->class_names;
  if (!names.empty()) halves.remarks.push_back(listed(names));
  return to_one_size(std::move(halves), how.scale, how.kind);
}

}  // namespace starling::optimizers
