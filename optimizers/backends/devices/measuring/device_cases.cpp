#include "optimizers/backends/devices/measuring/device_cases.hpp"

#include <array>
#include <charconv>
#include <format>
#include <memory>
#include <ranges>
#include <utility>

#include "optimizers/backends/devices/measuring/random_swarm.hpp"

namespace starling::optimizers::devices {

namespace {

constexpr std::array<std::string_view, 3> precision_names{"float32", "tf32", "bfloat16"};

/// 0 unless it is a number from 1 to `most`.
std::size_t count_in(std::string_view word, std::size_t most) {
  std::size_t count = 0;
  const char* const stop = std::from_chars(word.data(), word.data() + word.size(), count).ptr;
  return stop == std::to_address(word.end()) && count <= most ? count : 0;
}

}  // namespace

std::vector<device_case> cases_in(std::string_view text, bool has_tensor_cores) {
  constexpr std::size_t nodes_max = 100'000, columns_max = 1'000'000'000;
  std::vector<std::string_view> words;
  for (const auto word : std::views::split(text, ':')) words.emplace_back(word);
  if (words.size() < 2 || words.size() > 3) return {};
  const std::size_t nodes = count_in(words[1], nodes_max);
  if (nodes == 0) return {};
  if (words[0] == "rules") {
    const std::size_t columns = words.size() == 3 ? count_in(words[2], columns_max) : 0;
    if (columns == 0) return {};
    return {rules_case{.rows = nodes, .columns = columns}};
  }
  std::vector<device_case> found;
  for (const auto factors :
       {factor_precision::float32, factor_precision::tf32, factor_precision::bfloat16}) {
    const bool is_wanted = words.size() == 3
                               ? words[2] == precision_names.at(std::to_underlying(factors))
                               : has_tensor_cores || factors == factor_precision::float32;
    if (!is_wanted || !random_swarm::has_model(words[0], factors)) continue;
    found.emplace_back(
        swarm_case{.model = std::string(words[0]), .nodes = nodes, .factors = factors});
  }
  return found;
}

std::string name_of(const device_case& one) {
  if (const auto* rules = std::get_if<rules_case>(&one)) {
    return std::format("rules:{}:{}", rules->rows, rules->columns);
  }
  const auto& swarm = std::get<swarm_case>(one);
  return std::format("{}:{}:{}", swarm.model, swarm.nodes,
                     precision_names.at(std::to_underlying(swarm.factors)));
}

std::vector<std::string> usual_cases() {
  return {"rules:50:10000000",
          "mlp:10",
          "mlp:100",
          "mlp:1000",
          "cnn-small:100",
          "resnet-8:100",
          "transformer-tiny:100",
          "gpt-medium:1:bfloat16"};
}

}  // namespace starling::optimizers::devices
