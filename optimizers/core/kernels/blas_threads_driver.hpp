#pragma once

namespace starling::optimizers {

/// Keeps OpenBLAS on its callers' threads. When the last such object in the process ends, OpenBLAS
/// has as many threads as before the first.
class single_blas_thread {
 public:
  enum class span : unsigned char {
    call,  ///< Takes no lock where OpenBLAS has one thread already.
    run,   ///< Also outlasts any other that has begun earlier.
  };

  explicit single_blas_thread(span held_for = span::call);
  ~single_blas_thread();
  single_blas_thread(const single_blas_thread&) = delete;
  single_blas_thread& operator=(const single_blas_thread&) = delete;

 private:
  bool counted_;
};

}  // namespace starling::optimizers
