#include "aggregation/robust/mean.hpp"
#include "messages/types/change_mark.hpp"

#include <algorithm>
#include <vector>

namespace starling::aggregation {

messages::result<messages::combination, rule_error> mean::decide(gathering& heard) {
  const std::vector<double> weights = heard.weights();
  if (std::none_of(weights.begin(), weights.end(), [](double w) { return w > 0; })) {
    return messages::failure{rule_error::too_few_contributions};
  }
  auto out = heard.averaged(weights);
  if (!heard.changes_marked()) return out;
  std::vector<messages::tensor> rows(heard.size());
  for (std::size_t i = 0; i < rows.size(); ++i) rows[i] = heard.row(i);
  const auto values = out.parameters.mutate();
  for (std::size_t k = 0; k < values.size(); ++k) {
    double sum = 0;
    double weight = 0;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      const float value = rows[i].values()[k];
      if (!messages::has_change_mark(value)) continue;
      sum += weights[i] * static_cast<double>(value);
      weight += weights[i];
    }
    values[k] = messages::with_change_mark(
        weight > 0 ? static_cast<float>(sum / weight) : values[k], weight > 0);
  }
  return out;
}

}  // namespace starling::aggregation
