// Runs each folder of ONNX's test layout below the given one, and prints `NAME right`,
// `NAME wrong` or `NAME rejected: REASON`.
#include <iostream>

#include "tests/optimizers/onnx/operators/node_case.hpp"

int main(int /*count*/, char** arguments) {
  for (const auto& one : std::filesystem::directory_iterator(arguments[1])) {
    std::cout << one.path().filename().string() << std::flush;
    try {
      const starling::optimizers::onnx_runner runner(starling::optimizers::read_onnx(
          starling::optimizers::bytes_of(one.path() / "model.onnx")));
      std::cout << (starling::optimizers::gives_expected_outputs(runner, one.path()) ? " right\n"
                                                                                     : " wrong\n");
    } catch (const std::runtime_error& error) {
      std::cout << " rejected: " << error.what() << '\n';
    }
  }
}
