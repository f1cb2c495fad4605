// Saved models and their predictions.

#include <memory>
#include <span>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "deploy/library/extension/installed_model.hpp"
#include "deploy/library/model_choice.hpp"
#include "deploy/library/saved_model.hpp"
#include "deploy/library/saved_model_reader.hpp"
#include "deploy/library/state/access_log_driver.hpp"
#include "deploy/library/state/compliance_driver.hpp"
#include "deploy/python/arrays_driver.hpp"
#include "deploy/python/module_driver.hpp"
#include "deploy/report/figures/figures.hpp"
#include "deploy/report/verify_run.hpp"
#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/core/model_files/checkpoint_files.hpp"
#include "optimizers/inference/model_examples.hpp"

namespace starling::python {

namespace {

constexpr const char* model_capsule = "starling.saved_model";

std::vector<std::string> printable_texts(std::vector<std::string> texts) {
  for (auto& text : texts) text = deploy::printable(text);
  return texts;
}

/// Arguments: path, device.
object load_model(const object& arguments) {
  // Unlike `saved_model(path)` this rejects bare parameters, which the functions below cannot use.
  auto read = deploy::read_chosen_model(arguments[0].as_text(), deploy::installed_model);
  if (!read) throw std::runtime_error(read.error());
  auto model = std::make_unique<saved_model>(std::in_place, *std::move(read));
  const auto device = arguments[1].as_text();
  {
    const gil_release unlocked;
    model->compute_on(device);
  }
  const auto& details = model->details();
  auto loaded = object::dict();
  loaded.set("warnings", printable_texts(model->warnings()));
  loaded.set("remarks", printable_texts(details.remarks));
  loaded.set("inputs", model->inputs());
  loaded.set("input_names", details.schema.inputs);
  loaded.set("reads_sentences", details.reads_sentences);
  loaded.set("parameters", view_of(details.parameters));
  loaded.set("handle", to_capsule(std::move(model), model_capsule));
  return loaded;
}

/// Arguments: path. Returns what to read, where to log its use, and warnings.
object choose_model_file(const object& arguments) {
  const auto chosen = deploy::choose_model(arguments[0].as_text(), deploy::model_use::predict);
  if (!chosen) throw std::runtime_error(chosen.error());
  auto found = object::dict();
  found.set("path", chosen->path.string());
  found.set("access_log", deploy::access_log_of_model(arguments[0].as_text()).string());
  found.set("warnings", printable_texts(chosen->warnings));
  found.set("remarks", printable_texts(chosen->remarks));
  return found;
}

/// Arguments: path. Returns the bytes of that file of a checkpoint; None for any other file.
object read_from_checkpoint(const object& arguments) {
  const auto path = arguments[0].as_text();
  if (!optimizers::is_checkpoint(optimizers::containing_file(path))) return {};
  const auto bytes = optimizers::read_saved_file(path);
  if (!bytes) throw std::invalid_argument(bytes.error());
  return to_bytes(std::as_bytes(std::span(*bytes)));
}

/// Arguments: the log's folder, and the file of the examples or an empty text.
object log_prediction(const object& arguments) {
  const auto folder = arguments[0].as_text();
  const auto file = arguments[1].as_text();
  {
    const gil_release unlocked;
    deploy::log_prediction(folder, file);
  }
  return {};
}

/// Calls `compute` without the GIL, and returns its predictions as a dict.
template <class Compute>
object predictions_of(const Compute& compute) {
  const optimizers::predictions predicted = [&compute] {
    const gil_release unlocked;
    return compute();
  }();
  auto result = object::dict();
  result.set("classes", predicted.classes);
  result.set("warnings", printable_texts(predicted.warnings));
  result.set("remarks", printable_texts(predicted.remarks));
  std::vector<std::size_t> shape{predicted.answers.size() / predicted.width};
  if (predicted.width > 1) shape.push_back(predicted.width);
  result.set("answers", array_of<float>(predicted.answers, shape));
  result.set("probabilities",
             array_of<float>(predicted.probabilities, {predicted.probabilities.size()}));
  return result;
}

/// The steps of `starling predict`.
optimizers::predictions predict_source(const optimizers::trained_model& model,
                                       const optimizers::examples_source& from) {
  auto read = optimizers::read_examples(model, from);
  if (!read) throw std::invalid_argument(deploy::printable(read.error()));
  auto predicted = optimizers::predict(model, read->examples);
  predicted.warnings = std::move(read->warnings);
  predicted.remarks = std::move(read->remarks);
  return predicted;
}

/// Arguments: model, array, site.
object predict(const object& arguments) {
  const auto& model = from_capsule<saved_model>(arguments[0], model_capsule);
  const contiguous_array<float> examples(arguments[1]);
  const auto values = examples.values();
  const auto site = arguments[2].as_text();
  return predictions_of([&] { return model.predict({values.begin(), values.end()}, site); });
}

/// Arguments: model, path, site, reader.
object predict_file(const object& arguments) {
  const auto& model = from_capsule<saved_model>(arguments[0], model_capsule).details();
  const auto reader = optimizers::parse_reader(arguments[3].as_text());
  if (!reader) throw std::invalid_argument("reader: " + reader.error());
  const optimizers::examples_source from{.file = arguments[1].as_text(),
                                         .written = {.reader = *reader},
                                         .site = arguments[2].as_text()};
  return predictions_of([&] { return predict_source(model, from); });
}

/// Arguments: model, table, site. The table is JSON Lines, or CSV for a model of sentences.
object predict_table(const object& arguments) {
  const auto& model = from_capsule<saved_model>(arguments[0], model_capsule).details();
  const auto table = arguments[1];
  const auto bytes = table.as_bytes();
  optimizers::examples_source from{.file = "examples", .site = arguments[2].as_text()};
  from.table.emplace(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  if (model.reads_sentences) from.written.separator = ',';
  return predictions_of([&] { return predict_source(model, from); });
}

/// Arguments: model, prompt, length, tokens, temperature, seed. Returns bytes.
object generate_text(const object& arguments) {
  const auto& model = from_capsule<saved_model>(arguments[0], model_capsule);
  const auto prompt = arguments[1].as_text();
  const optimizers::generation how{.length = arguments[2].as_count(),
                                   .temperature = arguments[4].as_double(),
                                   .seed = arguments[5].as_count(),
                                   .tokens = arguments[3].as_count()};
  const auto text = [&] {
    const gil_release unlocked;
    return model.generate(prompt, how);
  }();
  return to_bytes(std::as_bytes(std::span(text)));
}

/// Arguments: directory, signer, witnesses, witnesses' directories, key file, passphrase file.
/// Returns JSON.
object verify_directory(const object& arguments) {
  const auto directory = arguments[0].as_text();
  run_trust trust{arguments[1].as_text()};
  for (const auto& one : arguments[2].as_vector()) trust.witnesses.push_back(one.as_text());
  for (const auto& one : arguments[3].as_vector()) {
    trust.witness_directories.emplace_back(one.as_text());
  }
  trust.key = read_run_key(arguments[4].as_text(), arguments[5].as_text());
  trust.skip_page = arguments[6].as_bool();
  const auto json = [&] {
    const gil_release unlocked;
    return deploy::to_json(verify_run(directory, trust));
  }();
  return to_python(json);
}

}  // namespace

PyMethodDef* model_functions() {
  static PyMethodDef functions[] = {function_entry<load_model>("load_model"),
                                    function_entry<choose_model_file>("choose_model"),
                                    function_entry<read_from_checkpoint>("read_from_checkpoint"),
                                    function_entry<log_prediction>("log_prediction"),
                                    function_entry<predict>("predict"),
                                    function_entry<predict_file>("predict_file"),
                                    function_entry<predict_table>("predict_table"),
                                    function_entry<generate_text>("generate"),
                                    function_entry<verify_directory>("verify"),
                                    {}};
  return functions;
}

}  // namespace starling::python
