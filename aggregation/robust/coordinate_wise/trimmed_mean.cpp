#include "aggregation/robust/coordinate_wise/trimmed_mean.hpp"

#include <utility>

#include "aggregation/robust/kept_values.hpp"

namespace starling::aggregation {

messages::result<messages::combination, rule_error> trimmed_mean::decide(gathering& heard) {
  const std::size_t n = heard.size();
  const std::size_t f = heard.byzantine();
  auto out = heard.matrix().rank_mean({.first = f, .last = n - f});
  if (heard.ranks_marked_changes()) out = heard.matrix().marked_rank_mean(f, f, std::move(out));
  count_ranks(heard, f, n - f);
  return heard.combined(std::move(out));
}

}  // namespace starling::aggregation
