#include "aggregation/secure/bucket_terms.hpp"

#include <algorithm>

namespace starling::aggregation {

bool is_secure(const bucket_terms& terms) {
  const auto least = threshold_min(terms.size, terms.colluders_max);
  return least && *least <= terms.threshold && terms.threshold <= terms.size;
}

std::optional<std::size_t> threshold_min(std::size_t size, std::size_t colluders_max) {
  if (size < 2 || size > bucket_size_max || colluders_max > size - 2) return std::nullopt;
  return std::max((size + colluders_max) / 2 + 1, colluders_max + 2);
}

std::optional<std::string> terms_problem(const bucket_terms& terms) {
  if (is_secure(terms)) return std::nullopt;
  const auto size = std::to_string(terms.size);
  const auto colluders = std::to_string(terms.colluders_max);
  if (terms.size < 2 || terms.size > bucket_size_max) {
    return "a bucket must have from 2 to " + std::to_string(bucket_size_max) + " members, not " +
           size;
  }
  const auto least = threshold_min(terms.size, terms.colluders_max);
  if (!least) {
    auto text = "a bucket of " + size + " cannot hide an update if " + colluders +
                " of its members may collude; allow at most " + std::to_string(terms.size - 2);
    if (terms.colluders_max > bucket_size_max - 2) return text;
    return text + ", or use buckets of at least " + std::to_string(terms.colluders_max + 2);
  }
  const auto range = *least == terms.size ? size : std::to_string(*least) + " to " + size;
  return "a bucket of " + size + " in which " + colluders + " may collude needs a threshold of " +
         range + ", not " + std::to_string(terms.threshold) +
         " (2 * threshold > size + colluders, and threshold - colluders >= 2)";
}

}  // namespace starling::aggregation
