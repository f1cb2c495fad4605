// Configures the module's private copy of OpenBLAS when the module is loaded: see README.md.
#include <string>
#include <string_view>

#include "optimizers/core/kernels/blas.hpp"

// NOLINTBEGIN(readability-identifier-naming,bugprone-reserved-identifier): the linker's names
extern "C" {
const char* __real_getenv(const char* name);
const char* __wrap_getenv(const char* name);
// Select and forget the kernel. Absent where OpenBLAS was built for one processor only.
[[gnu::weak]] void gotoblas_dynamic_init();
[[gnu::weak]] void gotoblas_dynamic_quit();
}

namespace {

/// Replaces the kernel that OpenBLAS detected. Set once, while the module is loaded.
const char* blas_kernel_override = nullptr;

/// The program restarts itself to correct the kernel; an interpreter cannot be restarted.
[[gnu::constructor]] void select_blas_kernel() {
  if (gotoblas_dynamic_init == nullptr || gotoblas_dynamic_quit == nullptr) return;
  gotoblas_dynamic_init();  // does nothing if OpenBLAS's own constructor ran first
  static const auto better = starling::optimizers::better_blas_kernel();
  if (!better) return;
  blas_kernel_override = better->c_str();
  gotoblas_dynamic_quit();
  gotoblas_dynamic_init();
}

}  // namespace

/// Every `getenv` in the module comes here, so the environment of the process stays unchanged.
const char* __wrap_getenv(const char* name) {
  const std::string_view variable = name;
  if (variable == "OPENBLAS_NUM_THREADS") return "1";
  if (variable == "OPENBLAS_CORETYPE" && blas_kernel_override != nullptr) {
    return blas_kernel_override;
  }
  return __real_getenv(name);
}
// NOLINTEND(readability-identifier-naming,bugprone-reserved-identifier)
