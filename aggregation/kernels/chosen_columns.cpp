#include "aggregation/kernels/chosen_columns.hpp"

#include <algorithm>

namespace starling::aggregation::kernels {

messages::tensor values_at(const rows& from, std::span<const std::size_t> chosen) {
  auto out = messages::tensor::uninitialised(from.count() * chosen.size());
  const auto values = out.mutate();
  if (from.mixing.empty()) {
    auto to = values.begin();
    for (const float* row : from.stored) {
      for (const std::size_t c : chosen) *to++ = row[c];
    }
    return out;
  }
  column_reader reader(from);
  for (std::size_t c = 0; c < chosen.size(); ++c) {
    reader.load(chosen[c], 1, values.data() + c, chosen.size());
  }
  return out;
}

std::vector<sign_counts> signs_at(const rows& all, std::span<const std::size_t> chosen,
                                  std::span<const float> origin, std::size_t parts,
                                  const workers& threads) {
  constexpr std::size_t strip = 512;
  std::vector<sign_counts> found(parts, sign_counts(all.count()));
  const auto count = [&](std::span<const std::size_t> some, sign_counts& of) {
    const auto drawn = values_at(all, some);
    const auto values = drawn.values();
    for (std::size_t i = 0; i < of.size(); ++i) {
      for (std::size_t k = 0; k < some.size(); ++k) {
        const float from = origin.empty() ? 0.0F : origin[some[k]];
        const float value = values[i * some.size() + k];
        ++of[i][value > from ? 0 : value < from ? 2 : 1];
      }
    }
  };
  threads.each(parts, [&](std::size_t part) {
    const std::size_t end = (part + 1) * chosen.size() / parts;
    for (std::size_t k = part * chosen.size() / parts; k < end; k += strip) {
      count(std::span(chosen).subspan(k, std::min(strip, end - k)), found[part]);
    }
  });
  return found;
}

}  // namespace starling::aggregation::kernels
