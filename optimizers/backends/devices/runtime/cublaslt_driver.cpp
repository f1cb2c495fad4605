#include "optimizers/backends/devices/runtime/cublaslt_driver.hpp"

#include <bit>
#include <format>
#include <utility>

#include "optimizers/backends/devices/runtime/launch_checks.hpp"
#include "optimizers/backends/devices/runtime/nvidia_libraries_driver.hpp"

namespace starling::optimizers::devices {

namespace {

/// What NVIDIA recommends for Hopper. It is constant, because the choice of algorithm depends on
/// it.
constexpr std::uint64_t cublaslt_workspace_bytes = std::uint64_t{32} << 20U;

/// At most 16, so that it does not matter where else a node's matrices lie.
std::uint32_t alignment_of(address first) {
  return std::uint32_t{1} << static_cast<unsigned>(std::countr_zero(first | 16U));
}

void* as_pointer(address first) {
  return std::bit_cast<void*>(static_cast<std::uintptr_t>(first));
}

}  // namespace

void cublaslt_products::call(const auto& function, auto... arguments) const {
  int status = 0;
  context_.check(function.name(), context_.status_of([&] {
    status = function(arguments...);
    return 0;
  }));
  if (status == 0) return;
  using enum device_error::kind;
  throw device_error(status == cublas_status_alloc_failed ? out_of_memory : failed,
                     std::format("{}: {}", function.name(), lt_.cublasLtGetStatusString(status)));
}

cublaslt_products::object cublaslt_products::create(const auto& make, const auto& destroy,
                                                    auto... arguments) const {
  void* made = nullptr;
  call(make, &made, arguments...);
  return context_.own(made, destroy);
}

cublaslt_products::cublaslt_products(const cuda_context& context)
    : context_(context),
      lt_{.library = load_nvidia_library("cublasLt", context.cuda_major(), "nvidia-cublas")},
      handle_(create(lt_.cublasLtCreate, lt_.cublasLtDestroy)),
      workspace_(context.try_allocate(cublaslt_workspace_bytes)) {
  if (!workspace_) throw memory_error(context.facts(), cublaslt_workspace_bytes);
}

queue_work cublaslt_products::plan(const library_product& product) {
  const auto& [rows, columns, depth, a, b, c, c_stride, alpha, beta, format] = product;
  const decltype(methods_)::key_type key{rows,
                                         columns,
                                         depth,
                                         a.stride,
                                         b.stride,
                                         c_stride,
                                         a.is_transposed ? 1U : 0U,
                                         b.is_transposed ? 1U : 0U,
                                         alignment_of(a.first),
                                         alignment_of(b.first),
                                         alignment_of(c),
                                         std::to_underlying(format)};
  if (!methods_.contains(key)) methods_.emplace(key, choose(product));
  return [this, product, how = &methods_.at(key)] {
    void* const result = as_pointer(product.c);
    call(lt_.cublasLtMatmul, handle_.get(), how->operation.get(), &product.alpha,
         as_pointer(product.b.first), how->left.get(), as_pointer(product.a.first),
         how->right.get(), &product.beta, result, how->result.get(), result, how->result.get(),
         how->choice.algorithm.data(), as_pointer(workspace_->first()), cublaslt_workspace_bytes,
         context_.stream());
  };
}

cublaslt_products::method cublaslt_products::choose(const library_product& product) const {
  const auto layout = [&](int type, stored_shape shape, std::uint32_t stride) {
    return create(lt_.cublasLtMatrixLayoutCreate, lt_.cublasLtMatrixLayoutDestroy, type,
                  shape.columns, shape.rows, stride);
  };
  const bool rounds = product.format == factor_format::tf32 && context_.facts().has_tensor_cores;
  const int factors = product.format == factor_format::bfloat16 ? cuda_r_16bf : cuda_r_32f;
  method how{
      .operation = create(lt_.cublasLtMatmulDescCreate, lt_.cublasLtMatmulDescDestroy,
                          rounds ? cublas_compute_32f_fast_tf32 : cublas_compute_32f, cuda_r_32f),
      .left = layout(factors, stored_b(product), product.b.stride),
      .right = layout(factors, stored_a(product), product.a.stride),
      .result =
          layout(cuda_r_32f, {.rows = product.rows, .columns = product.columns}, product.c_stride)};
  const auto set_form = [&](int attribute, const product_factor& factor) {
    const std::int32_t form = factor.is_transposed ? cublas_op_t : cublas_op_n;
    call(lt_.cublasLtMatmulDescSetAttribute, how.operation.get(), attribute, &form, sizeof form);
  };
  set_form(cublaslt_matmul_desc_transa, product.b);
  set_form(cublaslt_matmul_desc_transb, product.a);

  const auto preferences = preferences_for(product);
  int found = 0;
  const int status =
      context_.status_of(lt_.cublasLtMatmulAlgoGetHeuristic, handle_.get(), how.operation.get(),
                         how.left.get(), how.right.get(), how.result.get(), how.result.get(),
                         preferences.get(), 1, &how.choice, &found);
  if (status != 0 || found == 0 || how.choice.state != 0) {
    throw device_error(device_error::kind::unavailable,
                       std::format("cuBLASLt has no algorithm for a product of {} × {} and {} × {} "
                                   "on {} (status {})",
                                   product.rows, product.depth, product.depth, product.columns,
                                   context_.facts().name, status));
  }
  return how;
}

cublaslt_products::object cublaslt_products::preferences_for(const library_product& product) const {
  auto made = create(lt_.cublasLtMatmulPreferenceCreate, lt_.cublasLtMatmulPreferenceDestroy);
  const auto set = [&](int attribute, auto value) {
    call(lt_.cublasLtMatmulPreferenceSetAttribute, made.get(), attribute, &value, sizeof value);
  };
  set(cublaslt_matmul_pref_max_workspace_bytes, cublaslt_workspace_bytes);
  set(cublaslt_matmul_pref_reduction_scheme_mask, cublaslt_reduction_scheme_compute_type);
  set(cublaslt_matmul_pref_min_alignment_a_bytes, alignment_of(product.b.first));
  set(cublaslt_matmul_pref_min_alignment_b_bytes, alignment_of(product.a.first));
  set(cublaslt_matmul_pref_min_alignment_c_bytes, alignment_of(product.c));
  set(cublaslt_matmul_pref_min_alignment_d_bytes, alignment_of(product.c));
  return made;
}

}  // namespace starling::optimizers::devices
