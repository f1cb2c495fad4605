#include "optimizers/networks/pretrained/gpt2_config.hpp"

#include <nlohmann/json.hpp>

#include "optimizers/datasets/text/bpe_tokenizer.hpp"
#include "optimizers/datasets/text/json_settings.hpp"

namespace starling::optimizers {

namespace {

using nlohmann::json;

/// `alias`: the name that the key has in other architectures, which transformers prefers.
std::size_t config_size(const json& config, const char* key, const char* alias, std::size_t usual,
                        std::size_t most) {
  const char* const name = config.contains(alias) ? alias : key;
  const auto& value = setting(config, name);
  if (value.is_null()) return usual;
  if (value.is_number_unsigned() && value >= 1 && value <= most) return value.get<std::size_t>();
  throw bad_settings(std::string("config.json: ") + name + " is " + shown_setting(value) +
                     " (accepted: a whole number from 1 to " + std::to_string(most) + ")");
}

void require_implemented(const json& config) {
  const std::string where = "config.json: ";
  if (setting(config, "model_type").is_null()) {
    throw bad_settings(where + "it has no model_type (accepted: \"gpt2\")");
  }
  require_setting(config, where, "model_type", {"\"gpt2\""});
  require_setting(config, where, "architectures", {"[\"GPT2LMHeadModel\"]", "[\"GPT2Model\"]"});
  // The first three are the same tanh approximation; "gelu" is the exact function.
  require_setting(config, where, "activation_function",
                  {"\"gelu_new\"", "\"gelu_pytorch_tanh\"", "\"gelu_fast\"", "\"relu\"", "\"silu\"",
                   "\"swish\""});
  require_setting(config, where, "layer_norm_epsilon", {"1e-05"});
  for (const char* key : {"scale_attn_weights", "tie_word_embeddings"}) {
    require_setting(config, where, key, {"true"});
  }
  for (const char* key : {"scale_attn_by_inverse_layer_idx", "add_cross_attention"}) {
    require_setting(config, where, key, {"false"});
  }
  require_setting(config, where, "pruned_heads", {"{}"});
  for (const char* key : {"quantization_config", "auto_map"}) {
    require_setting(config, where, key, {"null"});
  }
}

}  // namespace

messages::result<decoder_shape, std::string> parse_gpt2_config(std::string_view text) try {
  const auto config = parse_settings(text, "config.json");
  require_implemented(config);
  decoder_shape out;
  out.layers = config_size(config, "n_layer", "num_hidden_layers", 12, gpt2_layers_max);
  out.width = config_size(config, "n_embd", "hidden_size", 768, gpt2_width_max);
  out.heads = config_size(config, "n_head", "num_attention_heads", 12, out.width);
  out.positions =
      config_size(config, "n_positions", "max_position_embeddings", 1'024, gpt2_positions_max);
  out.inner = config_size(config, "n_inner", "n_inner", 4 * out.width, 4 * gpt2_width_max);
  out.vocabulary =
      config_size(config, "vocab_size", "vocab_size", out.vocabulary, tokenizer_tokens_max);
  if (out.width % out.heads != 0)
    throw bad_settings("config.json: n_embd must be a multiple of n_head");
  const auto& activation = setting(config, "activation_function");
  if (activation == "relu") out.activation = layer_keyword::relu;
  if (activation == "silu" || activation == "swish") out.activation = layer_keyword::silu;
  return out;
} catch (const bad_settings& why) {
  return messages::failure{std::string(why.what())};
}

std::string gpt2_config_json(const decoder_shape& shape, std::optional<std::uint32_t> end_of_text) {
  const json end = end_of_text ? json(*end_of_text) : json();
  const json config = {
      {"model_type", "gpt2"},
      {"architectures", json::array({"GPT2LMHeadModel"})},
      {"exported_by", "starling"},
      {"n_layer", shape.layers},
      {"n_embd", shape.width},
      {"n_head", shape.heads},
      {"n_positions", shape.positions},
      {"n_inner", shape.inner},
      {"vocab_size", shape.vocabulary},
      {"activation_function",
       shape.activation == layer_keyword::gelu ? "gelu_new" : to_string(shape.activation)},
      {"layer_norm_epsilon", 1e-5},
      {"tie_word_embeddings", true},
      {"bos_token_id", end},
      {"eos_token_id", end}};
  return config.dump(2) + '\n';
}

std::string to_string(const decoder_shape& shape) {
  using std::to_string;
  return to_string(shape.layers) + " layers of width " + to_string(shape.width) + " with " +
         to_string(shape.heads) + " heads and " + to_string(shape.inner) + ' ' +
         optimizers::to_string(shape.activation) + " units, " + to_string(shape.positions) +
         " positions and " + to_string(shape.vocabulary) + " tokens";
}

}  // namespace starling::optimizers
