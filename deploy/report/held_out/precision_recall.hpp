#pragma once

#include <cstddef>
#include <string>

#include "optimizers/core/metrics/held_out_figures.hpp"

namespace starling::deploy {

/// The mean of the classes' AUC, each against the rest; NaN where none has one.
double mean_auc(const held_out_figures& f);

/// Whether the class has examples, and the commonest has at least four times as many.
bool is_rare(const held_out_figures& f, std::size_t label);

/// Whether a positive class means something: there are two classes, a threshold, or a rare one.
bool has_positive_class(const held_out_figures& f);

/// "AUC 0.712   average precision 0.094   recall 62.5 %   precision 4.1 %", of the positive class.
/// Needs a `curve`.
std::string positive_class_line(const held_out_figures& f);

/// The precision-recall curve as a figure of the report; empty without a positive class.
std::string precision_recall_figure(const held_out_figures& f);

}  // namespace starling::deploy
