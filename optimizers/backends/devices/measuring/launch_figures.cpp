#include "optimizers/backends/devices/measuring/launch_figures.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <format>
#include <map>
#include <ranges>
#include <string>

namespace starling::optimizers::devices {

namespace {

bool is_tiled(const launch& one) {
  return one.kernel.entry == "product" || one.kernel.entry == "join_splits";
}

/// As rows × columns × depth; an `n` marks the extent that grows with the examples.
std::string product_text(const kernel_request& kernel) {
  const auto& macros = kernel.constants;
  const auto extent = [&](const char* name, product::extent which) {
    const bool grows = macros.at("GROWS") == std::to_string(std::to_underlying(which));
    return macros.at(name) + (grows ? "n" : "");
  };
  return std::format("{} of {}x{}x{}", extent("BATCH", product::extent::batch),
                     extent("ROWS", product::extent::rows), macros.at("COLUMNS"),
                     extent("DEPTH", product::extent::depth)) +
         std::format(", along depth {}{}", macros.at("A_ALONG_DEPTH"), macros.at("B_ALONG_DEPTH"));
}

std::string tiling_text(const kernel_request& kernel) {
  const auto& macros = kernel.constants;
  return std::format("{}x{}x{}/{}", macros.at("TILE_ROWS"), macros.at("TILE_COLUMNS"),
                     macros.at("TILE_DEPTH"), macros.at("SPLITS"));
}

std::string launch_text(const launch& one) {
  if (const auto& p = one.product) {
    return std::format("library {}x{}x{}", p->rows, p->columns, p->depth);
  }
  auto text = one.kernel.entry;
  if (is_tiled(one)) {
    text += std::format(" {}, tiles {}", product_text(one.kernel), tiling_text(one.kernel));
  } else {
    for (const auto& [name, value] : one.kernel.constants)
      text += std::format(" {}={}", name, value);
  }
  return text + std::format(", grid {}", one.blocks);
}

}  // namespace

std::vector<device_figure> launch_figures(std::span<const launch_time> step) {
  std::vector<std::string> order;
  std::map<std::string, std::vector<double>> times;
  double all = 0;
  for (const auto& [what, milliseconds] : step) {
    const auto [found, is_new] = times.try_emplace(launch_text(what));
    if (is_new) order.push_back(found->first);
    found->second.push_back(milliseconds);
    all += milliseconds;
  }
  std::vector<device_figure> figures;
  for (const std::string& text : order) {
    const auto& own = times.at(text);
    figures.push_back({.labels = {{"launch", text}, {"times", std::to_string(own.size())}},
                       .unit = "ms a step",
                       .values = {std::ranges::fold_left(own, 0.0, std::plus{})},
                       .limit_what = "all launches",
                       .limit = all});
  }
  return figures;
}

tiling trial_tiling(std::size_t trial, const product_shape& shape, tiling chosen) {
  constexpr std::array<tiling, tiling_trials - 2> tried{{{32, 32, 32},
                                                         {32, 64, 32},
                                                         {32, 128, 32},
                                                         {64, 64, 16},
                                                         {64, 64, 32},
                                                         {128, 64, 16},
                                                         {64, 128, 32},
                                                         {128, 128, 16}}};
  if (trial >= tried.size()) {
    constexpr std::size_t split_depth_min = 64;
    const std::size_t most = std::max(1UZ, shape.depth / split_depth_min);
    const std::size_t splits = trial == tried.size() ? chosen.splits / 3 : chosen.splits * 2;
    chosen.splits = std::clamp(splits, 1UZ, most);
    return chosen;
  }
  const auto side = [](std::size_t wanted, std::size_t extent, std::size_t least) {
    return std::max(least, std::min(wanted, std::bit_ceil(extent)));
  };
  chosen.rows = side(tried.at(trial).rows, shape.rows, 32);
  chosen.columns = side(tried.at(trial).columns, shape.columns, 16);
  chosen.depth = tried.at(trial).depth;
  return chosen;
}

std::vector<device_figure> tiling_figures(std::span<const std::vector<launch_time>> steps) {
  struct attempt {
    double milliseconds = 0;
    std::string tiles;
  };
  std::map<std::string, std::vector<attempt>> attempts;  // By product; the chosen one is first.
  for (const auto& step : steps) {
    std::map<std::string, attempt> sums;
    for (const auto& [what, milliseconds] : step) {
      if (!is_tiled(what)) continue;
      attempt& sum = sums[product_text(what.kernel)];
      sum = {.milliseconds = sum.milliseconds + milliseconds, .tiles = tiling_text(what.kernel)};
    }
    for (const auto& [name, sum] : sums) {
      if (!std::ranges::contains(attempts[name], sum.tiles, &attempt::tiles)) {
        attempts[name].push_back(sum);
      }
    }
  }
  std::vector<device_figure> figures;
  for (auto& [name, all] : attempts) {
    const attempt chosen = all.front();
    std::ranges::sort(all, {}, &attempt::milliseconds);
    std::string others;
    for (const attempt& one : all | std::views::drop(1)) {
      others += std::format("{}{} {:.3g}", others.empty() ? "" : ", ", one.tiles, one.milliseconds);
    }
    figures.push_back(
        {.labels = {{"product", name}, {"best", all.front().tiles}, {"others", others}},
         .unit = "ms a step",
         .values = {all.front().milliseconds},
         .limit_what = "the chosen " + chosen.tiles,
         .limit = chosen.milliseconds});
  }
  return figures;
}

}  // namespace starling::optimizers::devices
