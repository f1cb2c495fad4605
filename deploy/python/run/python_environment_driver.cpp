#include "deploy/python/run/python_environment_driver.hpp"

#include <cstring>
#include <stdexcept>
#include <utility>

namespace starling::python {

namespace {

/// Arrays cross as bytes of float32, which costs less in each step than NumPy's interface.
std::vector<float> floats_in(const object& packed) {
  const auto bytes = packed.as_bytes();
  std::vector<float> numbers(bytes.size() / sizeof(float));
  if (!numbers.empty()) std::memcpy(numbers.data(), bytes.data(), numbers.size() * sizeof(float));
  return numbers;
}

template <class Work>
auto call_environment(trouble& errors, const Work& work) {
  const trouble::call running(errors);
  if (errors.flag()) throw std::runtime_error("the run is ending");
  try {
    return work();
  } catch (...) {
    errors.keep();
    throw;
  }
}

class python_environment final : public optimizers::environment {
 public:
  python_environment(shared_object make, std::shared_ptr<trouble> errors)
      : errors_(std::move(errors)), make_(std::move(make)) {}

  void assign_to_node(std::size_t node) override { node_ = node; }

  [[nodiscard]] std::vector<bool> action_mask() const override {
    return call_environment(*errors_, [this] {
      const auto packed = adapter().attribute("action_mask")();
      std::vector<bool> allowed;
      for (const auto one : packed.as_bytes()) allowed.push_back(one != std::byte{0});
      return allowed;
    });
  }

  [[nodiscard]] optimizers::environment_spec spec() const override {
    return call_environment(*errors_, [this] {
      const auto given = adapter().attribute("spec")();
      optimizers::environment_spec made{.observations = given.at("observations").as_count(),
                                        .discrete_states = given.at("discrete_states").as_bool(),
                                        .actions = given.at("actions").as_count(),
                                        .action_low = floats_in(given.at("action_low")),
                                        .action_high = floats_in(given.at("action_high")),
                                        .max_steps = given.at("max_steps").as_count(),
                                        .replayable = given.at("replayable").as_bool(),
                                        .name = given.at("name").as_text(),
                                        .layout = given.at("layout").as_text()};
      if (given.has("target_return")) made.target_return = given.at("target_return").as_double();
      return made;
    });
  }

  std::vector<float> reset(std::uint64_t seed) override {
    return call_environment(*errors_,
                            [&] { return floats_in(adapter().attribute("reset")(seed)); });
  }

  optimizers::step_result step(const optimizers::agent_action& action) override {
    return call_environment(*errors_, [&] {
      const auto given =
          adapter().attribute("step")(action.index, to_bytes(std::as_bytes(action.values)));
      optimizers::step_result result{floats_in(given[0]), given[1].as_double(), given[2].as_bool(),
                                     given[3].as_bool()};
      if (!given[4].is_none()) result.success = given[4].as_bool();
      return result;
    });
  }

 private:
  /// Needs the GIL.
  const object& adapter() const {
    if (!adapter_) adapter_ = share((*make_)(node_));
    return *adapter_;
  }

  std::shared_ptr<trouble> errors_;
  shared_object make_;
  std::size_t node_ = 0;
  mutable shared_object adapter_;
};

}  // namespace

optimizers::environment_factory python_environments(object make, std::shared_ptr<trouble> errors) {
  return [make = share(std::move(make)), errors = std::move(errors)] {
    return std::make_unique<python_environment>(make, errors);
  };
}

}  // namespace starling::python
