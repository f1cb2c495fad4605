#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>
#include <stdexcept>
#include <string>

#include "optimizers/onnx/operators/onnx_runner.hpp"

// The standard's own tests of its operators, as Debian's libonnx-testdata has them.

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

/// Runs those of one node with one of these operations. `least`: so many have to be understood;
/// others may be refused, for types or dimensions that are not, but none may be wrong.
inline void check_standard(const std::set<std::string>& operations, std::size_t least) {
  const std::filesystem::path all = "/usr/share/libonnx-testdata/data/node";
  if (!std::filesystem::exists(all)) {
    MESSAGE("skipped: libonnx-testdata is not installed");
    return;
  }
  std::size_t understood = 0;
  for (const auto& one : std::filesystem::directory_iterator(all)) {
    const auto data = one.path() / "test_data_set_0";
    CAPTURE(one.path().filename().string());
    try {
      const onnx_runner asks(read_onnx(bytes_of(one.path() / "model.onnx")));
      const auto& file = asks.file();
      if (file.nodes.size() != 1 || !operations.contains(file.nodes[0].operation)) continue;
      std::map<std::string, onnx_tensor> inputs;
      for (std::size_t i = 0; i < file.inputs.size(); ++i) {
        const auto name = "input_" + std::to_string(i) + ".pb";
        inputs.emplace(file.inputs[i].name, read_onnx_tensor(bytes_of(data / name)));
      }
      if (file.outputs.size() > 1 && !find_multi_operation(file.nodes[0].operation)) continue;
      const auto said = asks.run(std::move(inputs));
      for (std::size_t i = 0; i < said.size(); ++i) {
        const auto name = "output_" + std::to_string(i) + ".pb";
        CHECK(alike(said[i], read_onnx_tensor(bytes_of(data / name))));
      }
      ++understood;
    } catch (const std::runtime_error&) {
    }
  }
  CHECK(understood >= least);
}

}  // namespace starling::optimizers
