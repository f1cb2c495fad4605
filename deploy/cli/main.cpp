#include "deploy/cli/process/own_process.hpp"
#include "deploy/library/program.hpp"

namespace {

[[gnu::used, gnu::section(".preinit_array")]] const auto before_libraries =
    &starling::deploy::check_limits_before_blas_loads;

}  // namespace

int main(int count, char** words) {
  return starling::program(count, words);
}
