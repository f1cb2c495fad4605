#include "deploy/report/held_out/held_out_figure.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>
#include <vector>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/held_out/precision_recall.hpp"
#include "deploy/report/page/axis.hpp"
#include "deploy/report/page/markup.hpp"
#include "deploy/report/page/plots.hpp"

namespace starling::deploy {

namespace {

using label = held_out_figures::label;

constexpr double picture_width = 560;
constexpr double character = 6.3;
constexpr double cell_max = 46;
constexpr double cell_of_few_max = 96;      // where there are no more than four classes
constexpr std::size_t name_max = 16;        // characters of a name
constexpr std::size_t numbered_max = 14;    // classes whose matrix has numbers in its cells
constexpr std::size_t one_column_max = 20;  // classes that half the page has room for
constexpr std::size_t lines_max = 20;       // where there is no matrix
constexpr std::size_t mistakes_max = 3;

/// As many characters as there is room for.
std::string shortened(const std::string& name, std::size_t room = name_max) {
  const std::string text = printable(name);
  std::size_t seen = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if ((text[i] & 0xC0) == 0x80) continue;
    if (++seen <= room) continue;
    return text.substr(0, text.find_last_not_of(' ', i - 1) + 1) + "…";
  }
  return text;
}

double room_for(const std::vector<label>& labels) {
  std::size_t longest = 1;
  for (const label& l : labels) {
    const std::string text = shortened(l.name);
    const auto continues = [](char c) { return (c & 0xC0) == 0x80; };
    const auto more = static_cast<std::size_t>(std::ranges::count_if(text, continues));
    longest = std::max(longest, text.size() - more);
  }
  return character * static_cast<double>(longest);
}

double share(const label& l) {
  return l.examples == 0 ? 0 : static_cast<double>(l.right) / static_cast<double>(l.examples);
}

std::string times(std::uint64_t count) {
  return count == 1 ? "once" : count == 2 ? "twice" : grouped(count) + " times";
}

/// "4 for 9 (12 times)", the most frequent first.
std::string mistakes(const held_out_figures& f) {
  const std::size_t n = f.labels.size();
  std::vector<std::size_t> wrong;
  for (std::size_t i = 0; i < f.confusion.size(); ++i) {
    if (i / n != i % n && f.confusion[i] > 0) wrong.push_back(i);
  }
  std::ranges::stable_sort(wrong, std::greater(), [&](std::size_t i) { return f.confusion[i]; });
  std::string out;
  for (std::size_t k = 0; k < std::min(wrong.size(), mistakes_max); ++k) {
    const std::size_t i = wrong[k];
    out += (k == 0 ? " Most often mistaken: " : ", ") + shortened(f.labels[i / n].name) + " for " +
           shortened(f.labels[i % n].name) + " (" + times(f.confusion[i]) + ")";
  }
  return out.empty() ? out : out + ".";
}

/// A grid with a row and a column per class, and beside each row how much of it is right.
class matrix {
 public:
  explicit matrix(const held_out_figures& f)
      : f_(f), n_(f.labels.size()), names_(room_for(f.labels)) {
    left_ = 12 + names_;
    cell_ = std::min(n_ <= 4 ? cell_of_few_max : cell_max,
                     (picture_width - left_ - beside) / static_cast<double>(n_));
    upright_ = names_ > cell_ - 4;
    top_ = upright_ ? 10 + std::min(names_, 40 + 6 * cell_) : 20;
    font_ = std::min(11.5, std::max(cell_ * 0.95, 4.0));
  }

  [[nodiscard]] std::string draw() const {
    const double size = cell_ * static_cast<double>(n_);
    std::string out = "<svg viewBox=\"0 0 " + px(picture_width) + " " + px(top_ + size + 6) +
                      "\" role=\"img\" aria-label=\"Confusion matrix\" class=\"matrix" +
                      (n_ <= 10 ? " roomy" : "") + "\" font-size=\"" + px(font_) + "\">";
    for (std::size_t i = 0; i < n_; ++i) out += draw_names(i);
    out += svg_text(left_ + size + 10, top_ - 7, "", "correct");
    return out + draw_cells() + draw_frame(size) + "</svg>";
  }

 private:
  static constexpr double beside = 112;  // of the grid: the share that is right
  static constexpr std::size_t depths = 5;

  [[nodiscard]] double x(std::size_t column) const {
    return left_ + cell_ * static_cast<double>(column);
  }
  [[nodiscard]] double y(std::size_t row) const { return top_ + cell_ * static_cast<double>(row); }

  [[nodiscard]] std::string draw_names(std::size_t i) const {
    const std::string name = shortened(f_.labels[i].name);
    const double middle = y(i) + cell_ / 2 + font_ * 0.35;
    std::string out = svg_text(left_ - 6, middle, "end", name);
    const double along = x(i) + cell_ / 2;
    if (upright_) {
      out += "<text transform=\"translate(" + px(along + font_ * 0.35) + " " + px(top_ - 5) +
             ") rotate(-90)\">" + escaped(name) + "</text>";
    } else {
      out += svg_text(along, top_ - 7, "mid", name);
    }
    const double from = x(n_) + 10;
    const double part = share(f_.labels[i]);
    const double thick = std::min(cell_ * 0.6, 12.0);
    out += "<g class=\"peer\">" +
           svg_rect(from, y(i) + (cell_ - thick) / 2, std::max(part * 50, 0.5), thick, "bar") +
           "</g>";
    const std::string figure =
        f_.labels[i].examples == 0 ? "none" : fixed(100 * part, n_ <= numbered_max ? 1 : 0) + " %";
    return out + svg_text(from + part * 50 + 5, middle, "", figure);
  }

  /// Cells of one tone and depth are one path.
  [[nodiscard]] std::string draw_cells() const {
    std::array<std::string, 2 * depths> paths;
    std::string numbers;
    for (std::size_t i = 0; i < f_.confusion.size(); ++i) {
      const std::size_t row = i / n_;
      const std::size_t column = i % n_;
      if (f_.confusion[i] == 0) continue;
      const double part =
          static_cast<double>(f_.confusion[i]) / static_cast<double>(f_.labels[row].examples);
      const auto depth = static_cast<std::size_t>(std::min(part * depths, depths - 1.0));
      paths[(row == column ? 0 : depths) + depth] += "M" + px(x(column)) + " " + px(y(row)) + "h" +
                                                     px(cell_) + "v" + px(cell_) + "h-" +
                                                     px(cell_) + "z";
      if (n_ > numbered_max) continue;
      numbers += svg_text(x(column) + cell_ / 2, y(row) + cell_ / 2 + font_ * 0.35,
                          depth >= 3 ? "mid inside" : "mid number", grouped(f_.confusion[i]));
    }
    std::string out;
    for (std::size_t k = 0; k < paths.size(); ++k) {
      if (paths[k].empty()) continue;
      out += "<path class=\"" + std::string(k < depths ? "peer" : "adversary") + " cell depth" +
             std::to_string(k % depths) + "\" d=\"" + paths[k] + "\"/>";
    }
    return out + numbers;
  }

  [[nodiscard]] std::string draw_frame(double size) const {
    std::string out;
    for (std::size_t i = 0; i <= n_; ++i) {
      if (n_ > one_column_max && i % n_ != 0) continue;
      out += svg_line(left_, y(i), left_ + size, y(i), "grid") +
             svg_line(x(i), top_, x(i), top_ + size, "grid");
    }
    return out;
  }

  const held_out_figures& f_;
  std::size_t n_;
  double names_;
  double left_ = 0;
  double cell_ = 0;
  bool upright_ = false;
  double top_ = 0;
  double font_ = 0;
};

struct bar {
  std::string name;
  double value;
  std::string figure;
};

/// A bar per row, as long as its value.
std::string draw_bars(const std::vector<bar>& bars, const char* about) {
  constexpr double pitch = 24;
  constexpr double right = picture_width - 90;
  double most = 0;
  std::size_t longest = 0;
  for (const bar& b : bars) {
    most = std::max(most, b.value);
    longest = std::max(longest, b.name.size());
  }
  const double left = 14 + character * static_cast<double>(std::min<std::size_t>(longest, 26));
  std::string out = "<svg viewBox=\"0 0 " + px(picture_width) + " " +
                    px(pitch * static_cast<double>(bars.size()) + 8) +
                    "\" class=\"rows\" role=\"img\" aria-label=\"" + escaped(about) + "\">";
  double y = 4;
  for (const bar& b : bars) {
    const double length = most > 0 ? b.value / most * (right - left) : 0;
    out += svg_text(left - 8, y + 13, "tick end", b.name) + "<g class=\"peer\">" +
           svg_rect(left, y + 2, std::max(length, 0.5), 14, "bar") + "</g>" +
           svg_text(left + length + 6, y + 13, "tick", b.figure);
    y += pitch;
  }
  return out + "</svg>";
}

std::string least_right(const held_out_figures& f) {
  std::vector<std::size_t> order;
  for (std::size_t i = 0; i < f.labels.size(); ++i) {
    if (f.labels[i].examples > 0) order.push_back(i);
  }
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return share(f.labels[i]); });
  std::vector<bar> bars;
  for (std::size_t k = 0; k < std::min(order.size(), lines_max); ++k) {
    const label& l = f.labels[order[k]];
    bars.push_back({shortened(l.name), share(l), fixed(100 * share(l), 0) + " %"});
  }
  return figure_block("Accuracy by class",
                      "Of " + grouped(f.labels.size()) + " classes the " +
                          std::to_string(bars.size()) + " with the lowest accuracy, on " +
                          grouped(f.examples) + " held-out examples.",
                      "", draw_bars(bars, "Classes with the lowest accuracy"));
}

std::string errors(const held_out_figures& f) {
  const auto name = [](double share) -> std::string {
    if (share == 1) return "all";
    if (share == 0.5) return "half of them";
    return fixed(100 * share, 0) + " % of them";
  };
  std::vector<bar> bars;
  for (const auto& q : f.errors) {
    bars.push_back({name(q.share), q.error, describe(measure::real, q.error)});
  }
  return figure_block("Prediction errors",
                      "How large the error is at most for so many of the predictions, in the "
                      "target's unit, on " +
                          grouped(f.examples) + " held-out examples. Root mean square error: " +
                          describe(measure::real, f.rmse) + "; always predicting the mean gives " +
                          describe(measure::real, f.deviation) + ".",
                      "", draw_bars(bars, "Errors on held-out examples"));
}

/// The least good first, of as many members as there is room for.
std::string by_member(const held_out_figures& f) {
  if (f.members.empty()) return "";
  const bool classes = !f.labels.empty();
  std::vector<bar> bars;
  for (const auto& m : f.members) {
    if (m.examples == 0) continue;
    const double part = static_cast<double>(m.right) / static_cast<double>(m.examples);
    bars.push_back({shortened(m.name), classes ? part : m.rmse,
                    classes ? fixed(100 * part, 1) + " %" : describe(measure::real, m.rmse)});
  }
  std::ranges::stable_sort(
      bars, [&](const bar& a, const bar& b) { return (a.value < b.value) == classes; });
  if (bars.size() > lines_max) bars.resize(lines_max);
  const std::string what = classes ? "Accuracy" : "Root mean square error";
  return figure_block(what + " by member",
                      "On the examples that each member held out of its own data, the least good "
                      "first.",
                      "", draw_bars(bars, "Held-out figures by member"));
}

std::string of_all(const held_out_figures* figures) {
  if (figures->labels.empty()) return errors(*figures);
  if (figures->confusion.empty()) return least_right(*figures);
  return figure_block("Confusion matrix",
                      "Rows are the true classes, columns those that the final model "
                      "predicts, on " +
                          grouped(figures->examples) + " held-out examples." + mistakes(*figures),
                      draw_legend({{"peer", "correct"}, {"adversary", "mistaken"}}),
                      matrix(*figures).draw(),
                      figures->labels.size() > one_column_max ? "wide" : "");
}

}  // namespace

std::string held_out_figure(const held_out_figures* figures) {
  if (figures == nullptr) return "";
  return of_all(figures) + precision_recall_figure(*figures) + by_member(*figures);
}

std::string personal_figure(const std::vector<personal_result>& all) {
  std::vector<bar> bars;
  bool classes = true;
  for (const auto& one : all) {
    if (!std::isfinite(one.loss + one.joint_loss) || bars.size() + 2 > lines_max) continue;
    classes = !std::isnan(one.accuracy);
    const auto add = [&](const std::string& name, double accuracy, double loss) {
      bars.push_back({name, classes ? accuracy : loss,
                      classes ? fixed(100 * accuracy, 1) + " %" : describe(measure::real, loss)});
    };
    add(shortened(one.name), one.accuracy, one.loss);
    add("joint", one.joint_accuracy, one.joint_loss);
  }
  if (bars.empty()) return "";
  return figure_block(
      std::string(classes ? "Accuracy" : "Loss") + " of personal models",
      "Each node's own model, and below it the joint one, on what is held out for that node: " +
          grouped(bars.size() / 2) + " of " + grouped(all.size()) + " nodes.",
      "", draw_bars(bars, "Personal and joint models by node"));
}

std::string sites_figure(const std::vector<personal_result>& all) {
  const bool classes = std::ranges::none_of(
      all, [](const auto& one) { return std::isnan(one.joint_accuracy) && one.examples > 0; });
  std::vector<bar> bars;
  const auto add = [&](const std::string& name, double accuracy, double loss) {
    if (!std::isfinite(classes ? accuracy : loss)) return false;
    bars.push_back({name, classes ? accuracy : std::max(0.0, loss),
                    classes ? fixed(100 * accuracy, 1) + " %" : describe(measure::real, loss)});
    return true;
  };
  std::size_t shown = 0;
  for (const auto& one : all) {
    if (bars.size() + 2 > lines_max ||
        !add(shortened(one.name), one.joint_accuracy, one.joint_loss))
      continue;
    ++shown;
    add("alone", one.accuracy, one.loss);
  }
  if (bars.empty()) return "";
  const std::string alone =
      bars.size() > shown ? ", and below it a model that the node has trained alone," : "";
  return figure_block(std::string(classes ? "Accuracy" : "Loss") + " at each site",
                      "The final model" + alone + " on the node's held-out examples: " +
                          grouped(shown) + " of " + grouped(all.size()) + " nodes in this process.",
                      "", draw_bars(bars, "The final model at each site"));
}

}  // namespace starling::deploy
