// Saved models and their predictions.

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "deploy/library/saved_model.hpp"
#include "deploy/python/arrays_driver.hpp"
#include "deploy/python/module_driver.hpp"
#include "deploy/report/figures/figures.hpp"

namespace starling::python {

namespace {

constexpr const char* model_capsule = "starling.saved_model";

std::vector<std::string> printable_texts(std::vector<std::string> texts) {
  for (auto& text : texts) text = deploy::printable(text);
  return texts;
}

object load_model(const object& arguments) {
  auto model = std::make_unique<saved_model>(arguments[0].as_text());
  auto loaded = object::dict();
  loaded.set("warnings", printable_texts(model->warnings()));
  loaded.set("inputs", model->inputs());
  loaded.set("parameters", view_of(model->details().parameters));
  loaded.set("handle", to_capsule(std::move(model), model_capsule));
  return loaded;
}

object predict(const object& arguments) {
  const auto& model = from_capsule<saved_model>(arguments[0], model_capsule);
  const contiguous_array<float> examples(arguments[1]);
  const auto values = examples.values();
  const auto predicted = model.predict({values.begin(), values.end()}, arguments[2].as_text());
  auto result = object::dict();
  result.set("classes", predicted.classes);
  result.set("warnings", printable_texts(predicted.warnings));
  result.set("answers", view_of(messages::tensor(std::span(predicted.answers))));
  result.set("probabilities", view_of(messages::tensor(std::span(predicted.probabilities))));
  return result;
}

}  // namespace

PyMethodDef* model_functions() {
  static PyMethodDef functions[] = {
      function_entry<load_model>("load_model"), function_entry<predict>("predict"), {}};
  return functions;
}

}  // namespace starling::python
