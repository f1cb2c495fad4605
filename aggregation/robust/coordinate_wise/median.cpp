#include "aggregation/robust/coordinate_wise/median.hpp"

#include <utility>

#include "aggregation/kernels/rank_mean.hpp"
#include "aggregation/robust/coordinate_wise/marked_ranks.hpp"
#include "aggregation/robust/kept_values.hpp"

namespace starling::aggregation {

messages::result<messages::combination, rule_error> median::decide(gathering& heard) {
  const std::size_t n = heard.size();
  auto out = messages::tensor::uninitialised(heard.dimension());
  kernels::rank_mean(heard.rows(), (n - 1) / 2, n / 2 + 1, out.mutate(), heard.threads());
  rank_marked_changes(heard, out.mutate(), [](std::size_t count) { return (count - 1) / 2; });
  count_ranks(heard, (n - 1) / 2, n / 2 + 1);
  return heard.combined(std::move(out));
}

}  // namespace starling::aggregation
