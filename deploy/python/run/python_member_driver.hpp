#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <optional>
#include <vector>

#include "deploy/python/object_driver.hpp"
#include "deploy/python/run/run_errors_driver.hpp"
#include "optimizers/external_member.hpp"

namespace starling::python {

/// What the Python members of one run share.
struct member_context {
  shared_object make;        ///< `make(node)` returns the object of a `python_member`.
  shared_object on_warning;  ///< Takes a text; may be None.
  shared_object rows;        ///< `rows(node)` returns the number of its training rows.
  std::shared_ptr<trouble> errors;
  std::atomic<bool> warned_of_missing_state{false};
};

/// A member whose training is done by a Python object with these methods:
///
///     fit(parameters, round, steps) -> (parameters, examples, metrics); None: no update; (): same
///     evaluate(parameters, round) -> (examples, metrics, arrays as JSON)
///     save_state() -> bytes
///     load_state(bytes)
///
/// `steps` is None, or with row privacy what `private_step_begin` takes.
/// Parameters are flat arrays of float32; those that it is given are read-only. The object is made
/// when it is first needed, so a checkpoint can be checked without one. An exception ends the run,
/// and after one no member is called again. Nothing here needs the GIL to be held.
class python_member final : public optimizers::external_member {
 public:
  python_member(std::shared_ptr<member_context> context, messages::node_id node,
                messages::tensor start);

  optimizers::proposal propose(messages::round_number round) override;
  void adopt(const messages::combination& heard, messages::round_number round) override;
  [[nodiscard]] optimizers::measurement measure(const messages::tensor& model,
                                                messages::round_number round) const override;
  [[nodiscard]] optimizers::measurement last_fit() const override { return last_fit_; }
  [[nodiscard]] messages::tensor parameters() const override { return adopted_; }
  [[nodiscard]] messages::sample_count worked() const override { return worked_; }
  [[nodiscard]] std::uint64_t rows() const override;
  void train_privately(const std::shared_ptr<optimizers::private_steps>& steps) override {
    steps_ = steps;
  }
  /// Throws: runtime_error where the run is ending, so that no checkpoint lacks the object's state.
  bool exchange(optimizers::state& s) override;

 private:
  /// Calls `use` with the object. False: it has thrown, or the run is ending.
  template <class Use>
  bool with_object(const Use& use) const;
  void save(optimizers::state& s);
  void restore(optimizers::state& s);

  std::shared_ptr<member_context> context_;
  messages::node_id node_;
  messages::tensor adopted_;
  messages::sample_count worked_;
  optimizers::measurement last_fit_;
  std::shared_ptr<optimizers::private_steps> steps_;
  mutable shared_object object_;
  mutable std::optional<std::vector<std::byte>> state_to_load_;
  mutable bool lacks_state_ = false;  ///< Told at the first call: the checkpoint may yet not fit.
};

}  // namespace starling::python
