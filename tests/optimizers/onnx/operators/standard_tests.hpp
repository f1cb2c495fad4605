#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <iterator>
#include <set>
#include <stdexcept>
#include <string>

#include "optimizers/onnx/operators/onnx_runner.hpp"
#include "tests/optimizers/onnx/operators/node_case.hpp"

// The standard's own tests of its operators, as Debian's libonnx-testdata has them.

namespace starling::optimizers {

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
    CAPTURE(one.path().filename().string());
    try {
      const onnx_runner asks(read_onnx(bytes_of(one.path() / "model.onnx")));
      const auto& file = asks.file();
      if (file.nodes.size() != 1 || !operations.contains(file.nodes[0].operation)) continue;

      if (file.outputs.size() > 1 && !find_multi_operation(file.nodes[0].operation)) continue;
      const bool is_right = gives_expected_outputs(asks, one.path());
      CHECK(is_right);
      ++understood;
    } catch (const std::runtime_error&) {
    }
  }
  CHECK(understood >= least);
}

}  // namespace starling::optimizers
