#include "deploy/library/saved_model.hpp"

#include <limits>
#include <stdexcept>
#include <utility>

#include "deploy/library/extension/installed_model.hpp"
#include "optimizers/inference/model_examples.hpp"

namespace starling {

namespace {

template <class Value>
Value value_of(messages::result<Value, std::string> read) {
  if (!read) throw std::runtime_error(read.error());
  return *std::move(read);
}

}  // namespace

saved_model::saved_model(const std::filesystem::path& path)
    : model_(value_of(optimizers::read_trained_model(path, deploy::installed_model))) {}

saved_model::saved_model(const std::filesystem::path& path,
                         const std::shared_ptr<const optimizers::model>& own)
    : model_(value_of(optimizers::read_trained_model(
          path, [&own](const std::string&, const optimizers::dataset&) { return own; }))) {}

optimizers::predictions saved_model::predict(std::vector<float> examples,
                                             const std::string& site) const {
  if (examples.size() % inputs() != 0) {
    throw std::invalid_argument(std::to_string(examples.size()) + " numbers are not examples of " +
                                std::to_string(inputs()) + " inputs each");
  }
  const auto factors = optimizers::choose_factors(model_.units, model_.schema, site);
  if (!factors) throw std::invalid_argument(factors.error());
  optimizers::dataset all;
  all.features = inputs();
  all.targets.assign(examples.size() / inputs(), std::numeric_limits<float>::quiet_NaN());
  all.inputs = std::move(examples);
  const auto by_input = value_of(optimizers::factors_by_input(*factors, model_.schema));
  optimizers::preprocess_inputs(model_.schema, by_input, all);
  auto predicted = optimizers::predict(model_, all);
  predicted.warnings = optimizers::input_warnings(model_, all, "the argument 'site'");
  predicted.remarks = optimizers::remarks_on_array_units(model_, site, *factors);
  return predicted;
}

optimizers::predictions saved_model::predict_file(const std::filesystem::path& file,
                                                  const std::string& site) const {
  return predict_file_with_reader(file, reader_version::unspecified, site);
}

optimizers::predictions saved_model::predict_file_with_reader(const std::filesystem::path& file,
                                                              reader_version reader,
                                                              const std::string& site) const {
  auto read = value_of(optimizers::read_examples(
      model_, {.file = file.string(), .written = {.reader = reader}, .site = site}));
  auto predicted = optimizers::predict(model_, read.examples);
  predicted.warnings = std::move(read.warnings);
  predicted.remarks = std::move(read.remarks);
  return predicted;
}

std::string saved_model::generate(std::string_view prompt,
                                  const optimizers::generation& how) const {
  auto text = optimizers::generate(model_, prompt, how);
  if (!text) throw std::invalid_argument(text.error());
  return *std::move(text);
}

}  // namespace starling
