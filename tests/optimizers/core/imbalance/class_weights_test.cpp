#include "optimizers/core/imbalance/class_weights.hpp"

#include <doctest/doctest.h>

#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/core/imbalance/forwarding_model.hpp"
#include "optimizers/core/models/catalogue.hpp"

using namespace starling::optimizers;

namespace {

std::shared_ptr<const model> model_of_two_classes(const starling::model::options& kind) {
  dataset like;
  like.features = 2;
  like.classes = 2;
  like.inputs = {0, 0};
  like.targets = {0};
  return make_model(kind, like).value();
}

}  // namespace

TEST_CASE("balanced weights make all classes count alike, within a bound") {
  CHECK(balanced_weights(std::vector<std::uint64_t>{80, 20, 0}) ==
        std::vector<float>{0.625F, 2.5F, 1});
  CHECK(balanced_weights(std::vector<std::uint64_t>{1'000'000'000, 1})[1] == class_weight_max);
}

TEST_CASE("an example of weight 3 has the gradient of three copies, in every kind of model") {
  const auto dense = model_of_two_classes(starling::model::mlp{{2, 4, 2}});
  const std::vector<std::shared_ptr<const model>> kinds{
      dense, model_of_two_classes(starling::model::network{{"dense 4", "relu", "dense auto"}}),
      std::make_shared<const forwarding_model>(dense)};
  const std::vector<float> inputs{1, -2, 0.5F, 1};
  const std::vector<float> targets{0, 1};
  const std::vector<float> copied_inputs{1, -2, 0.5F, 1, 0.5F, 1, 0.5F, 1};
  const std::vector<float> copied_targets{0, 1, 1, 1};
  for (const auto& plain : kinds) {
    const auto weighted = with_class_weights(plain, {1, 3}).value();
    const auto start = initial_parameters(*plain, 5);
    const auto parameters = start.values();
    std::vector<float> wanted(parameters.size());
    std::vector<float> found(parameters.size());
    std::vector<float> stepped(parameters.size());
    // Means over 4 examples and over 2.
    const double loss = 2 * plain->gradient(parameters, {copied_inputs, copied_targets}, wanted);
    CHECK(weighted->gradient(parameters, {inputs, targets}, found) == doctest::Approx(loss));
    weighted->descend_from(parameters, stepped, {inputs, targets}, 0.5F);
    for (std::size_t i = 0; i < found.size(); ++i) {
      CHECK(found[i] == doctest::Approx(2 * wanted[i]));
      CHECK(stepped[i] == doctest::Approx(parameters[i] - wanted[i]));
    }
    CHECK(weighted->evaluate(parameters, {inputs, targets}).loss ==
          plain->evaluate(parameters, {inputs, targets}).loss);
  }
}
