#include "optimizers/core/kernels/blas.hpp"

// Products only, and straight into OpenBLAS: Armadillo's own wrapper library would bring in
// whatever libblas.so.3 and liblapack.so.3 stand for.
#define ARMA_DONT_USE_WRAPPER
#define ARMA_DONT_USE_LAPACK
#define ARMA_DONT_USE_ARPACK
#define ARMA_DONT_USE_SUPERLU
#define ARMA_DONT_USE_OPENMP

#include <cblas.h>

#include <algorithm>
#include <armadillo>
#include <array>
#include <cstdlib>

#include "optimizers/core/kernels/blas_threads_driver.hpp"
#include "optimizers/core/kernels/matrix_product.hpp"
#include "optimizers/core/kernels/product_threads.hpp"
#include "optimizers/core/kernels/row_products.hpp"
#include "optimizers/core/kernels/small_batches.hpp"

namespace starling::optimizers {

namespace {

constexpr std::array avx512_kernels = {"SkylakeX", "Cooperlake", "SapphireRapids"};
constexpr std::array avx2_kernels = {"Haswell", "Zen", "Excavator"};

bool is_one_of(const auto& names, std::string_view kernel) {
  return std::find(names.begin(), names.end(), kernel) != names.end();
}

vector_width processor_width() {
#if defined(__x86_64__)
  if (__builtin_cpu_supports("avx512f") != 0 && __builtin_cpu_supports("avx512dq") != 0 &&
      __builtin_cpu_supports("avx512bw") != 0 && __builtin_cpu_supports("avx512vl") != 0) {
    return vector_width::avx512;
  }
  if (__builtin_cpu_supports("avx2") != 0 && __builtin_cpu_supports("fma") != 0) {
    return vector_width::avx2;
  }
#endif
  return vector_width::sse;
}

/// The AVX-512 kernels have a path that does not pack its operands, up to twice as fast, for a
/// product with m n k ≤ 10⁶ and, when the right side is transposed, also m n ≤ 1200 and k ≥ 32.
/// Cutting a training batch to fit pays; a large batch is as fast whole.
constexpr std::size_t unpacked_volume_max = 1'000'000;
constexpr std::size_t unpacked_area_max = 1'200;
constexpr std::size_t unpacked_depth_min = 32;
constexpr std::size_t cut_examples_max = 64;

bool has_unpacked_path() {
  static const bool yes = is_one_of(avx512_kernels, openblas_get_corename());
  return yes;
}

bool kernel_is_pinned() {
  const char* chosen = std::getenv("OPENBLAS_CORETYPE");
  return chosen != nullptr && *chosen != '\0';
}

/// Whether the kernels of small_batches.hpp are faster. Whoever names a BLAS kernel wants its bits.
bool is_small_batch(const dense_shape& s) {
  constexpr std::size_t weights_max = 500'000;
  static const bool wanted = !has_unpacked_path() && !kernel_is_pinned();
  return wanted && s.examples <= kernels::small_batch_max && s.inputs * s.outputs <= weights_max;
}

bool is_small_and_sparse(const dense_shape& s, const float* deltas) {
  if (!is_small_batch(s)) return false;
  const std::size_t looked_at = std::min<std::size_t>(s.examples, 4) * s.outputs;
  return 4 * static_cast<std::size_t>(std::count(deltas, deltas + looked_at, 0.0F)) > looked_at;
}

using arma_matrix = arma::Mat<float>;

/// A view of row-major memory. Armadillo counts by columns, so what it sees is the transpose.
arma_matrix view(float* memory, std::size_t rows, std::size_t columns) {
  constexpr bool copy = false;
  constexpr bool keep_size = true;
  return {memory, columns, rows, copy, keep_size};
}
const arma_matrix view(const float* memory, std::size_t rows, std::size_t columns) {
  return view(const_cast<float*>(memory), rows, columns);
}

blasint as_blas(std::size_t n) {
  return static_cast<blasint>(n);
}

/// Some outputs of some examples; y has `width` columns, of which these are a part.
void outputs_block(const dense_shape& s, std::size_t width, const float* x, const float* w,
                   float* y) {
  if (s.outputs == width) {
    view(y, s.examples, s.outputs) +=
        view(w, s.outputs, s.inputs).t() * view(x, s.examples, s.inputs);
    return;
  }
  // Armadillo writes a product only to contiguous memory; a part of the columns would go through a
  // temporary, which costs the products of 784-200-200-10 at batch 10 another 3 to 6 %.
  cblas_sgemm(CblasRowMajor, CblasNoTrans, CblasTrans, as_blas(s.examples), as_blas(s.outputs),
              as_blas(s.inputs), 1, x, as_blas(s.inputs), w, as_blas(s.inputs), 1, y,
              as_blas(width));
}

/// False where this thread is to do it alone.
bool done_by_team(const matrix_product& p) {
  // By rows, in whole tiles of all kernels: OpenBLAS's sums for Haswell depend on a column's place.
  // The parts are too large for the unpacked path.
  constexpr std::size_t tile = 24, volume_min = 4 * unpacked_volume_max;
  const auto* const team = product_threads::team();
  if (team == nullptr) return false;
  const product_shape& s = p.shape;
  const auto parts =
      std::min({team->threads, s.rows / tile, s.rows * s.columns * s.depth / volume_min});
  if (parts < 2 || s.columns == 1) return false;
  const auto first_row = [&](std::size_t part) {
    return part == parts ? s.rows : (part * s.rows / parts + tile / 2) / tile * tile;
  };
  team->each(parts, [&](std::size_t part) {
    const std::size_t row = first_row(part);
    cblas_sgemm(CblasRowMajor, p.a_transposed ? CblasTrans : CblasNoTrans,
                p.b_transposed ? CblasTrans : CblasNoTrans, as_blas(first_row(part + 1) - row),
                as_blas(s.columns), as_blas(s.depth), p.scale,
                p.a + row * (p.a_transposed ? 1 : s.depth),
                as_blas(p.a_transposed ? s.rows : s.depth), p.b,
                as_blas(p.b_transposed ? s.depth : s.columns), p.adds ? 1 : 0,
                p.c + row * s.columns, as_blas(s.columns));
  });
  return true;
}

/// Copies and updates a large layer block by block, so that it passes through the cache once.
bool done_in_blocks(const dense_shape& s, float scale, const float* d, const float* x,
                    const float* from, float* to) {
  constexpr std::size_t weights_min = 2'000'000, block_weights = 65'536, rows_min = 48;
  if (s.inputs * s.outputs < weights_min || s.examples > cut_examples_max) return false;
  const std::size_t each = std::max<std::size_t>(block_weights / s.inputs / rows_min, 1) * rows_min;
  // The packed path would round differently than `add_weight_gradient`.
  if (has_unpacked_path() && each * s.inputs * s.examples > unpacked_volume_max) return false;
  const single_blas_thread limit;
  for (std::size_t j = 0; j < s.outputs; j += each) {
    const std::size_t rows = std::min(each, s.outputs - j), at = j * s.inputs;
    std::copy_n(from + at, rows * s.inputs, to + at);
    cblas_sgemm(CblasRowMajor, CblasTrans, CblasNoTrans, as_blas(rows), as_blas(s.inputs),
                as_blas(s.examples), scale, d + j, as_blas(s.outputs), x, as_blas(s.inputs), 1,
                to + at, as_blas(s.inputs));
  }
  return true;
}

/// w = keep w + product, keep 0 or 1.
void set_or_add(arma_matrix w, float keep, const auto& product) {
  if (keep == 0) {
    w = product;
  } else {
    w += product;
  }
}

}  // namespace

std::string blas_kernel() {
  return openblas_get_corename();
}

void use_one_blas_thread() {
  static const bool done = [] {
    openblas_set_num_threads(1);
    return true;
  }();
  static_cast<void>(done);
}

std::optional<std::string> better_blas_kernel(std::string_view kernel, vector_width processor) {
  if (processor == vector_width::sse || is_one_of(avx512_kernels, kernel)) return std::nullopt;
  if (processor == vector_width::avx512) return "SKYLAKEX";
  if (is_one_of(avx2_kernels, kernel)) return std::nullopt;
  return "HASWELL";
}

std::optional<std::string> better_blas_kernel() {
  if (kernel_is_pinned()) return std::nullopt;
  return better_blas_kernel(openblas_get_corename(), processor_width());
}

void add_layer_outputs(const dense_shape& s, const float* x, const float* w, float* y) {
  const matrix_product whole{.shape = {s.examples, s.outputs, s.inputs},
                             .a = x,
                             .b = w,
                             .c = y,
                             .b_transposed = true,
                             .adds = true};
  if (is_small_batch(s)) return kernels::add_small_outputs(s, x, w, y);
  const single_blas_thread limit;
  constexpr std::size_t rows = 8;
  const std::size_t columns =
      std::min(unpacked_area_max / rows, unpacked_volume_max / (rows * s.inputs));
  if (!has_unpacked_path() || s.examples > cut_examples_max || s.inputs < unpacked_depth_min ||
      columns < rows) {
    if (!done_by_team(whole)) outputs_block(s, s.outputs, x, w, y);
    return;
  }
  for (std::size_t i = 0; i < s.examples; i += rows) {
    for (std::size_t j = 0; j < s.outputs; j += columns) {
      const dense_shape block{std::min(rows, s.examples - i), s.inputs,
                              std::min(columns, s.outputs - j)};
      outputs_block(block, s.outputs, x + i * s.inputs, w + j * s.inputs, y + i * s.outputs + j);
    }
  }
}

void layer_input_deltas(const dense_shape& s, const float* d, const float* w, float* x) {
  const matrix_product whole{{s.examples, s.inputs, s.outputs}, d, w, x};
  if (s.outputs <= kernels::small_batch_max && is_small_batch(s)) {
    return kernels::multiply_matrix({d, s.examples, s.outputs, s.outputs}, w, s.inputs, nullptr, x);
  }
  const single_blas_thread limit;
  if (done_by_team(whole)) return;
  arma_matrix below = view(x, s.examples, s.inputs);
  below = view(w, s.outputs, s.inputs) * view(d, s.examples, s.outputs);
}

void add_weight_gradient(const dense_shape& s, float scale, const float* d, const float* x,
                         float keep, float* w) {
  const matrix_product whole{.shape = {s.outputs, s.inputs, s.examples},
                             .a = d,
                             .b = x,
                             .c = w,
                             .a_transposed = true,
                             .adds = keep != 0,
                             .scale = scale};
  if (is_small_and_sparse(s, d)) {
    return kernels::add_small_gradient(s, scale, d, x, keep == 0 ? nullptr : w, w);
  }
  const single_blas_thread limit;
  constexpr std::size_t rows_min = 8;
  const std::size_t fitting = unpacked_volume_max / (s.examples * s.inputs);
  const bool cut = has_unpacked_path() && fitting >= rows_min;
  const arma_matrix deltas = view(d, s.examples, s.outputs);
  const arma_matrix inputs = view(x, s.examples, s.inputs);
  if (!cut || fitting >= s.outputs) {
    if (!done_by_team(whole))
      set_or_add(view(w, s.outputs, s.inputs), keep, scale * inputs * deltas.t());
    return;
  }
  for (std::size_t j = 0; j < s.outputs; j += fitting) {
    const std::size_t rows = std::min(fitting, s.outputs - j);
    // Copies the deltas of these outputs, the smallest of the three: 0.5 µs of 28 at 32×784×128.
    set_or_add(view(w + j * s.inputs, rows, s.inputs), keep,
               scale * inputs * deltas.rows(j, j + rows - 1).t());
  }
}

void step_weights(const dense_shape& s, float scale, const float* d, const float* x,
                  const float* from, float* to) {
  if (is_small_and_sparse(s, d)) return kernels::add_small_gradient(s, scale, d, x, from, to);
  if (from != to && done_in_blocks(s, scale, d, x, from, to)) return;
  if (from != to) std::copy_n(from, s.inputs * s.outputs, to);
  add_weight_gradient(s, scale, d, x, 1, to);
}

}  // namespace starling::optimizers
