#pragma once

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <stdexcept>
#include <string>

#include "optimizers/onnx/operators/onnx_runner.hpp"

// One folder in the layout of ONNX's node tests.

namespace starling::optimizers {

inline std::string bytes_of(const std::filesystem::path& file) {
  std::ifstream stream(file, std::ios::binary);
  return {std::istreambuf_iterator<char>(stream), {}};
}

inline bool alike(const onnx_tensor& a, const onnx_tensor& b) {
  if (a.shape != b.shape || a.wholes != b.wholes) return false;
  return std::ranges::equal(a.numbers, b.numbers, [](float x, float y) {
    return x == y || (std::isnan(x) && std::isnan(y)) ||
           std::abs(x - y) <= 1e-5F + 1e-3F * std::abs(y);
  });
}

inline bool gives_expected_outputs(const onnx_runner& runner, const std::filesystem::path& folder) {
  const auto tensor = [&](const char* kind, std::size_t i) {
    return read_onnx_tensor(
        bytes_of(folder / "test_data_set_0" / (kind + std::to_string(i) + ".pb")));
  };
  std::map<std::string, onnx_tensor> inputs;
  for (const auto& input : runner.file().inputs)
    inputs.emplace(input.name, tensor("input_", inputs.size()));
  std::size_t i = 0;
  return std::ranges::all_of(runner.run(std::move(inputs)), [&](const auto& output) {
    return alike(output, tensor("output_", i++));
  });
}

}  // namespace starling::optimizers
