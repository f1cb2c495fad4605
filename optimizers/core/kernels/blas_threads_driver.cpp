#include "optimizers/core/kernels/blas_threads_driver.hpp"

#include <cblas.h>

#include <mutex>

namespace starling::optimizers {

namespace {

struct {
  std::mutex mutex;
  int holders = 0;
  int threads_before = 1;
} blas_limit;

}  // namespace

single_blas_thread::single_blas_thread(span held_for)
    : counted_(held_for == span::run || openblas_get_num_threads() > 1) {
  if (!counted_) return;
  const std::scoped_lock lock(blas_limit.mutex);
  if (blas_limit.holders++ > 0) return;
  blas_limit.threads_before = openblas_get_num_threads();
  if (blas_limit.threads_before > 1) openblas_set_num_threads(1);
}

single_blas_thread::~single_blas_thread() {
  if (!counted_) return;
  const std::scoped_lock lock(blas_limit.mutex);
  if (--blas_limit.holders == 0 && blas_limit.threads_before > 1)
    openblas_set_num_threads(blas_limit.threads_before);
}

}  // namespace starling::optimizers
