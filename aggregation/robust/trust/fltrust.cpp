#include "aggregation/robust/trust/fltrust.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <vector>

namespace starling::aggregation {

messages::result<messages::combination, rule_error> fltrust::decide(gathering& heard) {
  const std::size_t n = heard.size();
  const std::size_t trusted = *heard.trusted();
  const std::vector<double>& squares = heard.squared_norms();
  const auto cosine = heard.matrix().cosines_with(trusted, heard.origin(), squares);
  std::vector<double> trust(n);
  std::vector<std::size_t> believed;
  for (std::size_t i = 0; i < n; ++i) {
    if (i == trusted) continue;
    if (!(cosine[i] > 0)) {
      heard.judge(i, messages::refusal::outvoted, cosine[i], 0);
      continue;
    }
    if (cosine[i] < 1) heard.judge(i, messages::refusal::clipped, cosine[i], 1);
    trust[i] = cosine[i];
    believed.push_back(i);
  }
  const double total = std::accumulate(trust.begin(), trust.end(), 0.0);
  std::vector<double> factors(n);
  std::vector<double> counted(n);
  for (const std::size_t i : believed) {
    const double lengthened = std::sqrt(squares[trusted] / squares[i]);
    factors[i] = trust[i] / total * lengthened;
    counted[i] = trust[i] / total * std::min(lengthened, 1.0);
  }
  heard.weigh(trust);
  heard.count(counted);
  return heard.combined(heard.matrix().add_changes(heard.origin(), factors, heard.origin()),
                        believed);
}

}  // namespace starling::aggregation
