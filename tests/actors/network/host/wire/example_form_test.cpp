#include "actors/network/host/wire/example_form.hpp"

#include <doctest/doctest.h>

using namespace starling;

namespace {

optimizers::data_split examples_labelled(std::vector<float> labels, std::size_t classes,
                                         std::size_t features = 1) {
  auto train = std::make_shared<optimizers::dataset>();
  train->features = features;
  train->classes = classes;
  train->inputs.resize(labels.size() * features);
  train->targets = std::move(labels);
  return {train, train};
}

auto fitted_to(const optimizers::data_split& own, const optimizers::data_split& other) {
  const std::vector<actors::told_example_form> forms{{"a", actors::example_form(own, true)},
                                                     {"b", actors::example_form(other, true)}};
  return actors::fit_to_forms(own, forms);
}

}  // namespace

TEST_CASE("example form: a host that lacks the last class gets it, with the counts of all") {
  const auto fitted = fitted_to(examples_labelled({0, 1, 1}, 2), examples_labelled({2, 1}, 3));
  CHECK(fitted.value().train->classes == 3);
  CHECK(fitted.value().test->classes == 3);
  CHECK(fitted.value().class_counts == std::vector<std::uint64_t>{1, 3, 1});
}

TEST_CASE("example form: class counts are told only where they are needed") {
  CHECK(actors::example_form(examples_labelled({0, 1, 1}, 2), false).starts_with("2\n"));
}

TEST_CASE("example form: examples that mean something else are rejected with the difference") {
  const auto own = examples_labelled({0, 1}, 2);
  const auto reason = [&](const optimizers::data_split& other) {
    const auto fitted = fitted_to(own, other);
    return fitted ? std::string() : fitted.error();
  };
  CHECK(reason(examples_labelled({0, 1}, 2, 3))
            .starts_with("the examples of host b differ in the features (1 here, 3 there)"));
  CHECK(reason(examples_labelled({0, 1}, 0)).find("the target") != std::string::npos);
  CHECK(reason(examples_labelled({}, 20'000)) == "host b has 20000 classes, and this host 2");
  auto scaled = own;
  scaled.scaling = {{5}, {2}};
  CHECK(reason(scaled).find("the scaling") != std::string::npos);
}
