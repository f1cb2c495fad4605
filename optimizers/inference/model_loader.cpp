#include "optimizers/inference/model_loader.hpp"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <string_view>
#include <system_error>
#include <utility>

#include "messages/security/files/encrypted_input.hpp"
#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/core/model_files/checkpoint_files.hpp"
#include "optimizers/core/model_files/input_range_file.hpp"
#include "optimizers/core/model_files/model_hashes.hpp"
#include "optimizers/core/model_files/own_model.hpp"
#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/core/model_files/sharded_model.hpp"
#include "optimizers/core/model_files/stored_parameters.hpp"
#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/core/models/mlp.hpp"
#include "optimizers/core/models/picture_inputs.hpp"
#include "optimizers/datasets/text/tokenizer_files.hpp"
#include "optimizers/inference/inputs/held_out_rows.hpp"
#include "optimizers/inference/inputs/site_factors.hpp"
#include "optimizers/inference/model/model_notes.hpp"
#include "optimizers/inference/model/site_mappings.hpp"
#include "optimizers/networks/build_network.hpp"
#include "optimizers/networks/pretrained/transformers_folder.hpp"
#include "optimizers/reinforcement/policies/policy_metadata.hpp"

namespace starling::optimizers {

namespace {

using messages::failure;
using messages::result;
using starling::model::activation;

constexpr const char* other_shape =
    "this is not a model of kind linear, softmax or mlp: its tensors are not layers.0.weight "
    "(outputs × inputs), layers.0.bias (outputs) and so on. A TorchScript module or a model that a "
    "program passed to the library needs that module or program";

constexpr const char* other_stack =
    "its tensors are not those of the layers that its metadata names in 'stack'";

// starling/model.py recognises this message by its first words.
constexpr const char* of_python_members =
    "it holds the parameters of Python members, without their model: in Python, load "
    "starling.load(PATH).state_dict() into that model";

/// Reads only the header, since such a file may have dtypes that `from_safetensors` rejects.
bool is_of_python_members(std::string_view bytes) {
  if (!has_safetensors_header(bytes)) return false;
  std::size_t size = 0;
  for (std::size_t i = 8; i-- > 0;) size = size << 8U | static_cast<unsigned char>(bytes[i]);
  const auto header = nlohmann::json::parse(bytes.substr(8, size), nullptr, false);
  const nlohmann::json::json_pointer members("/__metadata__/members");
  return header.is_object() && header.contains(members) && header[members] == "python";
}

/// Inputs, hidden layers, outputs; empty where the tensors are others.
std::vector<std::size_t> layers_of(const safetensors_model& file) {
  std::vector<std::size_t> sizes;
  for (std::size_t i = 0; 2 * i < file.layout.size(); ++i) {
    const auto* weight = find_block(file, "layers." + std::to_string(i) + ".weight");
    const auto* bias = find_block(file, "layers." + std::to_string(i) + ".bias");
    if (weight == nullptr || bias == nullptr || weight->shape.size() != 2) return {};
    const std::size_t outputs = weight->shape[0];
    const std::size_t inputs = weight->shape[1];
    if (outputs == 0 || inputs == 0 || bias->shape != std::vector{outputs}) return {};
    if (sizes.empty()) sizes.push_back(inputs);
    if (sizes.back() != inputs) return {};
    sizes.push_back(outputs);
  }
  return file.layout.size() % 2 == 0 ? sizes : std::vector<std::size_t>();
}

/// `name` becomes the file's own where `path` is a folder.
result<safetensors_model, std::string> read_model_file(const std::filesystem::path& path,
                                                       std::string& name) {
  std::error_code error;
  const bool folder = std::filesystem::is_directory(path, error);
  const auto found = folder ? model_of_folder(path) : folder_model{path, path, {}};
  const auto& file_name = found.file;
  name = file_name.string();
  if (const auto first = model_files_in(path).front(); first != file_name) {
    name = first.string();
    try {
      auto whole = stored_model({path}).read_all();
      if (!found.warning.empty()) whole.warnings.push_back(name + ": " + found.warning);
      return whole;
    } catch (const std::runtime_error& why) {
      return failure{std::string(why.what())};
    }
  }
  if (folder && !std::filesystem::exists(file_name, error)) {
    return failure{path.string() + ": holds no " + file_name.filename().string() +
                   ", as starling run --report leaves where a model is learned"};
  }
  const auto bytes = read_saved_file(file_name);
  if (!bytes) return failure{bytes.error()};
  if (messages::is_sealed_file(*bytes)) {
    return failure{messages::decrypt_advice(path.string(), *bytes)};
  }
  auto file = from_safetensors(*bytes);
  if (!file && is_of_python_members(*bytes)) return failure{name + ": " + of_python_members};
  constexpr std::size_t header_start = 8;
  if (!file && bytes->find('{', header_start) != header_start) {
    return failure{name +
                   ": is not a safetensors file, so it is no model (accepted: a folder that "
                   "--report has written, its model.safetensors, or a checkpoint)"};
  }
  if (!file) {
    return failure{name +
                   (has_safetensors_header(*bytes) ? ": " : ": is not a safetensors file: ") +
                   file.error()};
  }
  if (file->metadata.contains("parts"))
    return failure{name + ": it is one part of a model; name a folder with all of them"};
  if (const auto why = add_input_range(file_name.parent_path(), file->metadata))
    return failure{*why};
  if (!found.warning.empty()) file->warnings.push_back(found.warning);
  if (const auto& agreed = found.signed_file; agreed != file_name) {
    const auto other = read_model_file(agreed, name);
    name = file_name.string();
    if (!other || other->parameters != file->parameters)
      file->warnings.push_back(
          "is this host's own model; for the one that all hosts have signed, "
          "name " +
          agreed.string());
  }
  const std::string prefix = name + ": ";
  for (auto& warning : file->warnings) warning.insert(0, prefix);
  return file;
}

/// "features" or "outputs" of a network; 0 where the file does not say it.
std::size_t number_said(const safetensors_model& file, const char* key) {
  const auto said = file.metadata.find(key);
  std::size_t number = 0;
  if (said == file.metadata.end()) return 0;
  std::from_chars(said->second.data(), said->second.data() + said->second.size(), number);
  return std::min<std::size_t>(number, elements_max);
}

/// Of a network that does not say it, as many as its last layer has.
std::size_t outputs_of_network(const safetensors_model& file) {
  const std::size_t said = number_said(file, "outputs");
  return said > 0 ? said : file.layout.back().shape.back();
}

template <class Network>
void set_network(std::shared_ptr<const Network> made, trained_model& out) {
  out.answers = made;
  out.network = std::move(made);
}

/// Names the classes that have none. Returns whether the model has classes at all.
result<bool, std::string> name_outputs(model_notes& notes, std::size_t outputs) {
  auto& names = notes.schema.classes;
  const bool classes = notes.classes.value_or(outputs > 1 || !names.empty());
  if (classes ? names.size() > outputs : outputs != 1 || !names.empty()) {
    return failure{"the model has " + std::to_string(outputs) + " outputs, which do not fit " +
                   (classes ? std::to_string(names.size()) + " classes" : "one real target")};
  }
  if (classes && names.empty()) {
    for (std::size_t i = 0; i < outputs; ++i) names.push_back(std::to_string(i));
  }
  if (notes.threshold && (names.size() < 2 || notes.threshold->positive >= names.size())) {
    return failure{std::string("its metadata 'positive_class' must be one of the classes")};
  }
  return classes;
}

void take_notes(const safetensors_model& file, model_notes notes, trained_model& out) {
  out.schema = std::move(notes.schema);
  out.words =
      notes.tokenizer ? byte_pairs::of(notes.tokenizer) : byte_pairs(std::move(notes.token_pairs));
  out.units = std::move(notes.units);
  out.range = std::move(notes.range);
  out.threshold = notes.threshold;
  if (const auto note = file.metadata.find("privacy"); note != file.metadata.end()) {
    out.privacy = note->second;
  }
  out.table_format = std::move(notes.table_format);
  out.warnings.insert(out.warnings.begin(), file.warnings.begin(), file.warnings.end());
}

/// A model without a network where the file is not one of a program's own.
result<trained_model, std::string> to_own_model(const safetensors_model& file,
                                                const model_factory& make) {
  constexpr std::size_t features_max = std::size_t{1} << 26U;
  const auto stored = file.metadata.find("own_model");
  const bool named = stored != file.metadata.end();
  const auto section =
      named ? nlohmann::json::parse(stored->second, nullptr, false) : nlohmann::json("");
  const auto features = number_said(file, "features");
  const auto outputs = number_said(file, "outputs");
  if (!make || !section.is_string() || features == 0 || features > features_max || outputs == 0 ||
      outputs > classes_max) {
    if (!named) return trained_model();
    return failure{
        std::string("this model is of a kind that a program has added; use the program "
                    "that trained it")};
  }
  auto notes = read_model_notes(file.metadata, features);
  if (!notes) return failure{notes.error()};
  const auto classes = name_outputs(*notes, outputs);
  if (!classes) return failure{classes.error()};
  const dataset like{.name = "saved model",
                     .features = features,
                     .classes = *classes ? outputs : 0,
                     .inputs = std::vector<float>(features),
                     .targets = {0},
                     .class_names = notes->schema.classes,
                     .feature_names = notes->schema.inputs,
                     .target_name = notes->schema.label,
                     .shape = notes->shape};
  trained_model out;
  try {
    out.network = make(section.get<std::string>(), like);
  } catch (const std::exception& why) {
    return failure{std::string(why.what())};
  }
  if (!out.network) return out;
  out.parameters = in_order(file, *out.network);
  if (out.parameters.empty() || out.network->features() != features) {
    return failure{std::string("its tensors are not those of the program's model")};
  }
  if (differs_from_trained(*out.network, file.metadata)) {
    out.warnings.emplace_back(
        "the program's model computes another loss than in training: its code has changed, or it "
        "depends on the training examples");
  }
  if (!std::dynamic_pointer_cast<const predictor>(out.network)) {
    if (!*classes) {
      return failure{
          std::string("to predict a number, the model must derive from optimizers::predictor")};
    }
    out.network = predicting_by_loss(out.network, outputs);
  }
  out.answers = std::dynamic_pointer_cast<const predictor>(out.network);
  take_notes(file, *std::move(notes), out);
  return out;
}

result<trained_model, std::string> to_library_model(const safetensors_model& file,
                                                    const std::filesystem::path& folder) {
  const bool stack = file.metadata.contains("stack");
  if (stack && (file.layout.empty() || file.layout.back().shape.empty())) {
    return failure{std::string(other_stack)};
  }
  const auto layers = stack ? std::vector<std::size_t>() : layers_of(file);
  if (!stack && layers.size() < 2) return failure{std::string(other_shape)};
  const auto inputs = stack ? number_said(file, "features") : layers.front();
  auto notes = read_model_notes(file.metadata, inputs);
  if (!notes) return failure{notes.error()};
  const std::size_t outputs = stack ? outputs_of_network(file) : layers.back();
  const auto classes = name_outputs(*notes, outputs);
  if (!classes) return failure{classes.error()};
  const auto loss = *classes ? loss_kind::cross_entropy : loss_kind::squared;
  trained_model out;
  if (const auto hash = file.metadata.find("embedder_hash"); hash != file.metadata.end()) {
    const auto embedder = folder / embedder_file_name;
    const auto found = embedder_hash(embedder);
    if (!found) return failure{found.error()};
    if (*found != hash->second) {
      return failure{embedder.string() + " is damaged, or is not the embedder of this model"};
    }
  }
  if (stack) {
    auto built = build_network(notes->stack, notes->shape, inputs, outputs, loss,
                               {.embedder = [&folder](const layer_shape& shape) {
                                 return modules().onnx_embedder(folder / embedder_file_name)(shape);
                               }});
    if (!built) return failure{built.error()};
    out.reads_sentences =
        notes->shape == std::vector<std::size_t>{1, inputs, 1} && !(*built)->reads_text();
    out.wants_planes = inputs_of(notes->shape, inputs).planes;
    set_network(*std::move(built), out);
  } else {
    if (!notes->activation && layers.size() > 2) {
      out.remarks.emplace_back(
          "the model does not say how its hidden layers are activated: taken for relu");
    }
    set_network(
        std::make_shared<const mlp>(layers, notes->activation.value_or(activation::relu), loss),
        out);
  }
  out.parameters = in_order(file, *out.network);
  if (out.parameters.empty()) return failure{std::string(other_stack)};
  take_notes(file, *std::move(notes), out);
  return out;
}

result<trained_model, std::string> to_policy(const safetensors_model& file) {
  const auto shape = read_policy_shape(file.metadata.at(policy_metadata_key));
  if (!shape) return failure{shape.error()};
  trained_model out;
  set_network(std::make_shared<const policy>(*shape), out);
  out.parameters = in_order(file, *out.network);
  if (out.parameters.empty()) {
    return failure{std::string("its tensors are not those of the policy in its metadata")};
  }
  auto notes = read_model_notes(file.metadata, out.network->features());
  if (!notes) return failure{notes.error()};
  const bool discrete = !shape->spaces.continuous();
  notes->classes = discrete;
  const auto named = name_outputs(*notes, discrete ? shape->outputs() : 1);
  if (!named) return failure{named.error()};
  if (!discrete) out.answer_width = shape->outputs();
  if (shape->spaces.masks_actions)
    out.warnings.emplace_back(
        "the policy was trained with action masks, so its best action may be one that is not "
        "allowed; choose among the allowed ones, as starling.Policy does");
  notes->range = {};  // a policy has no training set whose range could be known
  take_notes(file, *std::move(notes), out);
  return out;
}

/// Empty unless both are policies, and differ. Tensors of equal shapes may mean different things.
std::string policy_mismatch(const safetensors_model& file, const optimizers::model& of) {
  const auto* wanted = dynamic_cast<const policy*>(&of);
  if (wanted == nullptr || !file.metadata.contains(policy_metadata_key)) return {};
  const auto shape = read_policy_shape(file.metadata.at(policy_metadata_key));
  if (!shape) return shape.error();
  return policy_difference(*shape, wanted->shape());
}

std::vector<std::string> tokenizer_warnings(const std::filesystem::path& path,
                                            const data_split& data) {
  if (!data.train || !data.train->tokenizer) return {};
  const auto before = read_tokenizer(path);
  if (!before || !*before || (*before)->fingerprint() == data.train->tokenizer->fingerprint())
    return {};
  return {path.string() + ": it was trained with another tokenizer than data.tokenizer names"};
}

}  // namespace

result<trained_model, std::string> to_trained_model(const safetensors_model& file,
                                                    const std::filesystem::path& folder,
                                                    const model_factory& own) {
  if (const auto members = file.metadata.find("members");
      members != file.metadata.end() && members->second == "python") {
    return failure{std::string(of_python_members)};
  }
  if (!file.parameters.all_finite()) {
    return failure{std::string("the model holds numbers that are not finite: its run diverged")};
  }
  if (file.metadata.contains(policy_metadata_key)) return to_policy(file);
  auto model = to_own_model(file, own);
  if (model && !model->network) return to_library_model(file, folder);
  return model;
}

result<trained_model, std::string> read_trained_model(const std::filesystem::path& path,
                                                      const model_factory& own) {
  if (const auto& read = modules().read_onnx_model; path.extension() == ".onnx")
    return read ? read(path) : messages::failure{read.why_missing()};
  if (const auto folder = transformers_folder_of(path)) return read_transformers_model(*folder);
  std::string name;
  const auto file = read_model_file(path, name);
  if (!file) return failure{file.error()};
  const auto container = containing_file(name);
  auto model = to_trained_model(*file, container.parent_path(), own);
  if (!model) return failure{name + ": " + model.error()};
  const auto folder = is_checkpoint(container) ? container : container.parent_path();
  model->folder = folder.empty() ? "." : folder;
  if (const auto mappings = model->folder / mappings_file_name; has_saved_file(mappings)) {
    const auto text = read_saved_file(mappings);
    if (!text) return failure{text.error()};
    if (const auto why = adopt_mappings(*text, *model))
      return failure{mappings.string() + ": " + *why};
  }
  auto sites = read_site_factors(model->folder);
  if (!sites) return failure{sites.error()};
  if (sites->empty()) return model;
  model->units.sites = *std::move(sites);
  for (auto& site : model->units.sites)
    site.second.insert(model->units.common.begin(), model->units.common.end());
  model->units.needs_site = true;
  return model;
}

result<messages::tensor, std::string> read_parameters(const std::filesystem::path& path,
                                                      const optimizers::model& of) {
  if (path.extension() == ".onnx") {
    return failure{path.string() +
                   ": a model of ONNX is asked, not trained: begin with the "
                   "model.safetensors that it comes from, or with a TorchScript "
                   "module"};
  }
  // A program's own model may have the tensors of such a folder under their names.
  const bool of_library =
      dynamic_cast<const network*>(&of) != nullptr || dynamic_cast<const mlp*>(&of) != nullptr;
  if (const auto folder = transformers_folder_of(path); folder && of_library) {
    return read_transformers_parameters(*folder, of);
  }
  std::string name;
  const auto file = read_model_file(path, name);
  if (!file) return failure{file.error()};
  if (!file->parameters.all_finite()) {
    return failure{name + ": the model holds numbers that are not finite: its run diverged"};
  }
  if (const auto why = policy_mismatch(*file, of); !why.empty()) return failure{name + ": " + why};
  auto found = in_order(*file, of, initial_parameters(of, 1));
  if (found.empty() && of.dimension() > 0) {
    return failure{name + ": it belongs to another model: this one has " +
                   std::to_string(of.dimension()) + " parameters in blocks of its own"};
  }
  return found;
}

namespace {

/// False where the model's folder has no record of its split.
bool has_other_split(const std::filesystem::path& folder, const data_split& data) {
  const auto text = read_whole(folder / held_out_file_name);
  if (!text || !data.test || data.test->size() == 0) return false;
  const auto before = held_out_splits_from_json(*text);
  if (!before) return false;
  const auto is_known = [&](const held_out_split& now) {
    return std::ranges::any_of(*before, [&](const held_out_split& then) {
      return then.fingerprint == now.fingerprint &&
             std::ranges::equal(then.evaluated, now.evaluated, std::less_equal());
    });
  };
  return !std::ranges::all_of(held_out_splits(data, starling::dataset::csv{}, 0), is_known);
}

}  // namespace

std::vector<std::string> warnings_on_start(const std::filesystem::path& path,
                                           const data_split& data) {
  auto warnings = tokenizer_warnings(path, data);
  if (transformers_folder_of(path)) return warnings;
  std::string name;
  auto file = read_model_file(path, name);
  if (!file) return {};
  warnings.insert(warnings.end(), file->warnings.begin(), file->warnings.end());
  if (!data.train) return warnings;
  const auto notes = read_model_notes(file->metadata, data.train->features);
  if (!notes) return warnings;  // the parameters fit, and training needs nothing else
  const auto differ = [](const auto& before, const auto& now) {
    return !before.empty() && !now.empty() && before != now;
  };
  const bool other_inputs = differ(notes->schema.inputs, data.train->feature_names);
  if (other_inputs || differ(notes->schema.classes, data.train->class_names)) {
    warnings.push_back(name + ": it was trained on other " + (other_inputs ? "inputs" : "classes") +
                       " than these data have, or in another order");
  }
  if (other_inputs) return warnings;
  auto schema = notes->schema;
  schema.scaling = data.scaling;
  const std::filesystem::path saved = name;
  const auto folder = is_checkpoint(saved) ? saved : saved.parent_path();
  name += ": ";
  const bool is_by_position =
      data.is_split_by_position || (!schema.inputs.empty() && !(schema.typed && data.schema));
  if (is_by_position && has_other_split(folder, data)) {
    warnings.push_back(
        name +
        "its run had other rows, or held out others; rows that it was trained on may "
        "be held out now, and then the figures are too good");
  }
  for (const auto& warning : cell_unit_warnings(schema, data)) warnings.push_back(name + warning);
  for (const auto& warning : range_warnings(notes->range, schema, *data.train)) {
    warnings.push_back(name + warning);
  }
  return warnings;
}

}  // namespace starling::optimizers
