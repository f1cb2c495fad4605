#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "optimizers/backends/devices/training/plan/plan.hpp"
#include "optimizers/backends/devices/training/plan/product.hpp"
#include "optimizers/core/models/model_description.hpp"

namespace starling::optimizers::devices {

class library_products;

enum class plan_purpose : std::uint8_t { training, evaluation, outputs };

/// What a plan depends on besides the model.
struct plan_options {
  plan_purpose purpose = plan_purpose::training;
  std::size_t examples = 1;  ///< The most in one pass.
  std::size_t micro_batches = 1;
  bool clips = false;
  product_arithmetic arithmetic{};
  std::function<tiling(const product_shape&, tiling)> retile{};  ///< As `load_options::retile`.
  std::optional<std::size_t> library_reuse_min{};  ///< As in `load_options`; none: no library.
};

/// One launch of a kernel whose first parameter is the table.
struct kernel_call {
  std::string file{};
  std::string entry;
  std::map<std::string, std::size_t> constants{};
  std::size_t threads = 256;
  std::size_t blocks = 1;  ///< For one node with `plan_builder::examples`.
  std::size_t blocks_y = 1;
  std::vector<std::variant<place, std::uint64_t>> arguments{};
};

/// A call whose kernel ends as epilogue.cl says. The other fields mean what a `product`'s do.
struct extensible_call {
  kernel_call call;
  place to{};
  std::optional<place> addend{};
  curve activation = curve::none;
  curve slope = curve::none;
  std::optional<place> kept{};
};

/// Collects the launches of a step, and gives arrays the same memory where their uses do not
/// overlap. An array therefore lives from the first to the last launch that names it.
///
/// Parameters are named by their offset among all that the model's layers have.
class plan_builder {
 public:
  plan_builder(const model_description& described, plan_options options);

  [[nodiscard]] const plan_options& options() const { return options_; }
  [[nodiscard]] std::size_t examples() const { return options_.examples; }
  [[nodiscard]] bool trains() const { return options_.purpose == plan_purpose::training; }

  /// A new array of unspecified content, aligned to 64 elements and padded to a multiple of 64.
  [[nodiscard]] place array(std::size_t elements);
  [[nodiscard]] place constants(std::span<const std::uint32_t> words);

  /// The next block may be in another space, so ask for each.
  [[nodiscard]] place parameter(std::size_t offset) const;
  /// Whether its block needs a gradient.
  [[nodiscard]] bool learns(std::size_t offset) const;
  /// Where a block that it `learns` must be given its whole gradient. The content is unspecified.
  [[nodiscard]] place gradient(std::size_t offset);

  void add(kernel_call call);
  /// Returns its number, by which its epilogue can be extended later.
  std::size_t add(product p);
  std::size_t add(extensible_call call);
  /// Calls `use` with the product or the `extensible_call` of that number.
  template <class Use>
  auto with_epilogue(std::size_t number, const Use& use) {
    auto& step = steps_.at(number);
    if (auto* p = std::get_if<product>(&step)) return use(*p);
    return use(std::get<extensible_call>(step));
  }
  /// Adds a product that is the whole gradient of `weights`, and whose `summed` factor gives that
  /// of `bias`. It may update them at once, so no later launch of this pass may read them.
  void add_gradient(product p, std::size_t weights, std::optional<std::size_t> bias);

  /// The blocks that have a `gradient`, by their offsets among the learned parameters.
  [[nodiscard]] std::vector<parameter_block> blocks_with_gradient() const;
  /// Shape: the learned parameters.
  [[nodiscard]] place whole_gradient();
  [[nodiscard]] std::size_t dimension() const { return dimension_; }

  [[nodiscard]] plan finish() &&;

 private:
  enum class learning : std::uint8_t { fixed, pending, by_gradient, by_product };
  struct block {
    parameter_block parameters;  ///< With its offset among the learned ones.
    learning state = learning::fixed;
  };
  struct pending_launch {
    launch without_arguments;
    std::vector<std::variant<place, std::uint64_t>> arguments;
  };

  [[nodiscard]] std::size_t block_start(std::size_t offset) const;
  [[nodiscard]] place updated(std::size_t offset);
  [[nodiscard]] static pending_launch launch_of(kernel_call call);
  void expand(const product& p, library_products& library, std::vector<pending_launch>& to);

  plan_options options_;
  std::map<std::size_t, block> blocks_;
  std::size_t dimension_ = 0;
  std::optional<place> gradient_;
  std::vector<std::size_t> array_sizes_;
  std::vector<std::uint32_t> constants_;
  std::vector<std::variant<pending_launch, product, extensible_call>> steps_;
};

}  // namespace starling::optimizers::devices
