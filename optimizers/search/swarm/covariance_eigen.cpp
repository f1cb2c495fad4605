#include "optimizers/search/swarm/covariance_eigen.hpp"

// LAPACK as OpenBLAS has it: Armadillo's wrapper library would bring in whatever liblapack.so.3
// stands for.
#define ARMA_DONT_USE_WRAPPER
#define ARMA_DONT_USE_ARPACK
#define ARMA_DONT_USE_SUPERLU
#define ARMA_DONT_USE_OPENMP
#define ARMA_WARN_LEVEL 0

#include <algorithm>
#include <armadillo>

#include "optimizers/core/kernels/blas_threads_driver.hpp"

namespace starling::optimizers {

bool symmetric_eigen(std::span<const double> matrix, std::span<double> vectors,
                     std::span<double> values) {
  const single_blas_thread limit;
  const auto d = static_cast<arma::uword>(values.size());
  constexpr bool copy = false;
  constexpr bool keep_size = true;
  arma::vec found(values.data(), d, copy, keep_size);
  // Armadillo counts by columns: what lies above the diagonal here lies below it there.
  const arma::mat whole = arma::symmatl(arma::mat(matrix.data(), d, d));
  arma::mat axes;
  if (!whole.is_finite() || !arma::eig_sym(found, axes, whole)) return false;
  arma::inplace_trans(axes);
  std::copy(axes.begin(), axes.end(), vectors.begin());
  return true;
}

}  // namespace starling::optimizers
