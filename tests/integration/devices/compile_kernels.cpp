// Compiles with NVRTC the requests on standard input, as `support::guarded_device` logs them.
// Prints the compiler's report on each, after a line with `== ` and the request.
// Usage: compile_kernels ARCHITECTURE
#include <exception>
#include <iostream>
#include <ranges>
#include <string>
#include <vector>

#include "optimizers/backends/devices/runtime/nvrtc_driver.hpp"
#include "tests/support/device_kernels.hpp"

namespace {

using namespace starling::optimizers::devices;

kernel_request request_in(const std::string& line) {
  const auto words = std::views::split(line, '\t') | std::ranges::to<std::vector<std::string>>();
  kernel_request request{.file = words.at(0), .entry = words.at(1)};
  for (std::size_t axis = 0; axis < 3; ++axis)
    request.threads.at(axis) = static_cast<std::uint32_t>(std::stoul(words.at(2 + axis)));
  for (std::size_t i = 5; i < words.size(); i += 2) request.constants[words[i]] = words.at(i + 1);
  return request;
}

}  // namespace

int main(int count, char** arguments) try {
  if (count != 2) throw std::invalid_argument("usage: compile_kernels ARCHITECTURE");
  const int architecture = std::stoi(arguments[1]);
  constexpr int any_cuda = 20;
  const nvrtc_compiler compiler({.architecture = architecture, .cuda_major = any_cuda});
  const auto files = support::test_kernel_files();
  for (std::string line; std::getline(std::cin, line);) {
    std::cout << "== " << line << '\n';
    const auto request = request_in(line);
    try {
      const auto text = kernel_text(request, files, has_tensor_cores(architecture));
      std::cout << compiler.compile(request, text).log << '\n';
    } catch (const device_error& error) {
      std::cout << error.what() << '\n';
    }
  }
  return 0;
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
