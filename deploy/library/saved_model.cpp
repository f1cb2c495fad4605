#include "deploy/library/saved_model.hpp"

#include <limits>
#include <stdexcept>
#include <utility>

#include "deploy/library/device_name.hpp"
#include "deploy/library/extension/installed_model.hpp"
#include "deploy/library/model_choice.hpp"
#include "deploy/library/saved_model_reader.hpp"
#include "deploy/library/state/access_log_driver.hpp"
#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/core/model_files/sharded_model.hpp"
#include "optimizers/inference/model/site_mappings.hpp"
#include "optimizers/inference/model_examples.hpp"
#include "optimizers/inference/on_device_driver.hpp"

namespace starling {

namespace {

template <class Value>
Value value_of(messages::result<Value, std::string> read) {
  if (!read) throw std::runtime_error(read.error());
  return *std::move(read);
}

/// What is known of the model of trainers that hold it themselves.
class bare_parameters final : public optimizers::model {
 public:
  bare_parameters(std::size_t dimension, std::vector<optimizers::parameter_block> layout)
      : dimension_(dimension), layout_(std::move(layout)) {}

  [[nodiscard]] std::size_t dimension() const override { return dimension_; }
  [[nodiscard]] std::vector<optimizers::parameter_block> layout() const override { return layout_; }
  [[nodiscard]] std::size_t features() const override { return 0; }
  void initialise(std::span<float>, messages::random_source&) const override { reject_use(); }
  double gradient(std::span<const float>, const optimizers::batch&,
                  std::span<float>) const override {
    reject_use();
  }
  [[nodiscard]] optimizers::evaluation evaluate(std::span<const float>,
                                                const optimizers::batch&) const override {
    reject_use();
  }

  [[noreturn]] static void reject_use() {
    throw std::runtime_error(
        "only the trainers know how to compute this model: give them details().parameters");
  }

 private:
  std::size_t dimension_;
  std::vector<optimizers::parameter_block> layout_;
};

/// None unless a run has written the file without knowing the model.
std::optional<optimizers::trained_model> read_bare_parameters(
    const std::filesystem::path& path) try {
  auto file = optimizers::stored_model({path}).read_all();
  const auto has = [&file](const char* note) { return file.metadata.contains(note); };
  if (!has("model_hash") || has("features") || has("members") || has(optimizers::reader_key))
    return std::nullopt;
  optimizers::trained_model bare;
  bare.network = std::make_shared<const bare_parameters>(file.parameters.size(), file.layout);
  bare.parameters = std::move(file.parameters);
  return bare;
} catch (const std::runtime_error&) {
  return std::nullopt;
}

optimizers::trained_model read_saved_model(const std::filesystem::path& path) {
  auto read = deploy::read_chosen_model(path, deploy::installed_model);
  if (read) return *std::move(read);
  const auto chosen = value_of(deploy::choose_model(path, deploy::model_use::predict));
  auto bare = read_bare_parameters(chosen.path);
  if (!bare) throw std::runtime_error(read.error());
  bare->warnings = chosen.warnings;
  return *std::move(bare);
}

void require_network(const optimizers::trained_model& model) {
  if (dynamic_cast<const bare_parameters*>(model.network.get()) != nullptr)
    bare_parameters::reject_use();
}

}  // namespace

saved_model::saved_model(const std::filesystem::path& path)
    : model_(read_saved_model(path)), access_log_(deploy::access_log_of_model(path)) {}

saved_model::saved_model(const std::filesystem::path& path,
                         const std::shared_ptr<const optimizers::model>& own)
    : model_(value_of(deploy::read_chosen_model(
          path, [&own](const std::string&, const optimizers::dataset&) { return own; }))),
      access_log_(deploy::access_log_of_model(path)) {}

void saved_model::compute_on(const std::string& device) {
  const auto where = deploy::parse_device(device);
  if (!where) throw std::invalid_argument("device: " + where.error());
  optimizers::compute_on(model_, *where);
}

optimizers::predictions saved_model::predict(std::vector<float> examples,
                                             const std::string& site) const {
  require_network(model_);
  if (examples.size() % inputs() != 0) {
    throw std::invalid_argument(std::to_string(examples.size()) + " numbers are not examples of " +
                                std::to_string(inputs()) + " inputs each");
  }
  const auto factors = optimizers::choose_factors(model_.units, model_.schema, site);
  if (!factors) throw std::invalid_argument(factors.error());
  if (const auto why = optimizers::why_numbers_need_mapping(model_, site))
    throw std::invalid_argument(*why);
  deploy::log_prediction(access_log_, "");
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
  require_network(model_);
  deploy::log_prediction(access_log_, file.string());
  auto read = value_of(optimizers::read_examples(
      model_, {.file = file.string(), .written = {.reader = reader}, .site = site}));
  auto predicted = optimizers::predict(model_, read.examples);
  predicted.warnings = std::move(read.warnings);
  predicted.remarks = std::move(read.remarks);
  return predicted;
}

std::string saved_model::generate(std::string_view prompt,
                                  const optimizers::generation& how) const {
  require_network(model_);
  auto text = optimizers::generate(model_, prompt, how);
  if (!text) throw std::invalid_argument(text.error());
  return *std::move(text);
}

}  // namespace starling
