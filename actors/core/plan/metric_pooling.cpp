#include "actors/core/plan/metric_pooling.hpp"

#include <algorithm>
#include <initializer_list>
#include <ranges>
#include <string>
#include <string_view>

namespace starling::actors {

metric_pooling pooling_of(std::string_view name) {
  std::string words;
  for (const char c : name) {
    const auto small = static_cast<char>(c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c);
    words += (small >= 'a' && small <= 'z') || (small >= '0' && small <= '9') ? small : ' ';
  }
  const auto has = [&](std::initializer_list<std::string_view> known) {
    return std::ranges::any_of(std::views::split(words, ' '), [&](const auto& word) {
      return std::ranges::contains(known, std::string_view(word));
    });
  };
  if (words.ends_with(" mean") || has({"loss"})) return metric_pooling::mean;
  if (has({"rmse", "rmsle", "rms"})) return metric_pooling::root_mean_square;
  if (has({"perplexity", "ppl"}) && !has({"log"})) return metric_pooling::geometric_mean;
  return has({"auc", "auroc", "auprc", "aucpr", "f1", "f1score", "precision", "recall",
              "sensitivity", "specificity", "r2", "mcc", "kappa"})
             ? metric_pooling::none
             : metric_pooling::mean;
}

std::string name_of_mean(const std::string& name) {
  return pooling_of(name) == metric_pooling::mean ? name : name + "_mean";
}

}  // namespace starling::actors
