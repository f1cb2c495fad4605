#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace starling::actors {

/// How the figure of all rows follows from those of the members, each weighted by its examples.
enum class metric_pooling : std::uint8_t {
  mean,
  root_mean_square,  ///< RMSE.
  geometric_mean,    ///< Perplexity.
  none,              ///< It does not follow: AUC, F1, R². Their mean is shown as NAME_mean.
};

/// Judges by the words of the name, whatever their case: "val_RMSE", "roc-auc".
[[nodiscard]] metric_pooling pooling_of(std::string_view name);

/// The name of the mean of this metric, which differs unless that is the figure of all rows.
[[nodiscard]] std::string name_of_mean(const std::string& name);

}  // namespace starling::actors
