#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "messages/types/hook.hpp"
#include "messages/types/result.hpp"
#include "messages/types/tensor.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

class bpe_tokenizer;
class compute_device;
struct data_error;
struct data_split;
struct dataset;
class layer;
struct layer_shape;
struct member_table;
class model;
struct picture;
struct table_dialect;
struct table_fault;
struct table_text;
class text_embedder;
struct trained_model;

using embedder_factory = std::function<std::unique_ptr<const layer>(const layer_shape&)>;

struct torch_error {
  std::string key;  ///< The key of the swarm file that is at fault.
  std::string why;
};

/// The kinds of data and of models that modules add. Most entries are named after the function that
/// fills them, which documents them.
struct registry {
  template <class Value>
  using or_error = messages::result<Value, std::string>;
  using loaded = messages::result<data_split, data_error>;
  using data_options = starling::dataset::options;
  using model_options = starling::model::options;
  using path = std::filesystem::path;

  module_hook<loaded(const data_options&, std::uint64_t seed)> load_files{"datasets"};
  module_hook<loaded(const std::vector<member_table>&, const data_options&, std::uint64_t seed,
                     bool split_by_file_name)>
      load_sites{"datasets"};
  module_hook<std::optional<std::size_t>(const std::vector<std::string>&, const std::string&)>
      find_word{"datasets"};
  module_hook<messages::result<table_text, table_fault>(table_text, const table_dialect*)>
      prepare_table{"datasets"};
  module_hook<std::vector<starling::dataset::variable>(const std::string&)> parse_dictionary{
      "datasets"};
  module_hook<std::string(const std::vector<starling::dataset::variable>&)> dictionary_text{
      "datasets"};
  module_hook<or_error<std::shared_ptr<const bpe_tokenizer>>(const path&)> require_tokenizer{
      "datasets"};
  module_hook<std::string(const bpe_tokenizer&)> fingerprint_of{"datasets"};
  module_hook<std::map<std::string, std::string>(const bpe_tokenizer&)> files_of{"datasets"};
  module_hook<or_error<picture>(std::span<const unsigned char>)> decode_picture{"pictures"};

  module_hook<or_error<std::shared_ptr<const model>>(const model_options&, const dataset&,
                                                     const embedder_factory&)>
      make_network{"networks"};
  /// The numbers that a network stores, and needs besides, for a batch; none for other models.
  module_hook<std::optional<std::pair<double, double>>(const model&, double examples)>
      network_activations{"networks"};
  module_hook<bool(const model&)> is_network{"networks"};

  module_hook<or_error<model_options>(const model_options&)> resolve_pretrained{"inference"};
  module_hook<std::optional<std::string>(const model_options&, const dataset&)>
      misfit_of_pretrained{"inference"};
  module_hook<data_options(data_options, const model_options&)> with_model_tokenizer{"inference"};
  module_hook<void(const path&, model_options&, data_options&)> adopt_start_folder{"inference"};
  module_hook<or_error<messages::tensor>(const path&, const model&)> read_parameters{"inference"};
  module_hook<messages::result<std::shared_ptr<const model>, torch_error>(
      const starling::model::torchscript&, const dataset&)>
      load_torch_model{"inference"};

  module_hook<embedder_factory(path)> onnx_embedder{"onnx"};
  module_hook<or_error<trained_model>(const path&)> read_onnx_model{"onnx"};
  module_hook<or_error<std::string>(const trained_model&, const std::string& site)> to_onnx{"onnx"};
  module_hook<std::vector<path>(const path&)> external_data_files{"onnx"};
  module_hook<or_error<std::shared_ptr<const text_embedder>>(const path&)> load_sentence_model{
      "onnx"};

  /// Throws: std::runtime_error, which names what is missing.
  module_hook<std::shared_ptr<compute_device>(const starling::strategy::local_work&)> open_device{
      "devices"};
  module_hook<std::optional<std::string>(const model&)> unsupported_part{"devices"};
  module_hook<std::uint64_t(const model&, std::size_t batch, std::size_t micro_batches)>
      working_bytes{"devices"};

  module_hook<bool(const path&)> is_foreign_mapping{"datasets"};
};

void add_modules(registry& into);
inline const registry& modules() {
  return filled_registry<registry>();
}

}  // namespace starling::optimizers
