#include "aggregation/robust/coordinate_wise/trimmed_mean.hpp"

#include <utility>

#include "aggregation/kernels/rank_mean.hpp"
#include "aggregation/robust/coordinate_wise/marked_ranks.hpp"
#include "aggregation/robust/kept_values.hpp"

namespace starling::aggregation {

messages::result<messages::combination, rule_error> trimmed_mean::decide(gathering& heard) {
  const std::size_t n = heard.size();
  auto out = messages::tensor::uninitialised(heard.dimension());
  kernels::rank_mean(heard.rows(), heard.byzantine(), n - heard.byzantine(), out.mutate(),
                     heard.threads());
  rank_marked_changes(heard, out.mutate(),
                      [&](std::size_t /*count*/) { return heard.byzantine(); });
  count_ranks(heard, heard.byzantine(), n - heard.byzantine());
  return heard.combined(std::move(out));
}

}  // namespace starling::aggregation
