#include "optimizers/networks/pretrained/gpt2_config.hpp"

#include <doctest/doctest.h>

#include "tests/support/tiny_gpt2.hpp"

using namespace starling::optimizers;

TEST_CASE("a config without sizes is gpt-medium, and a written one is read back") {
  CHECK(decoder_layers(parse_gpt2_config(R"({"model_type": "gpt2", "n_inner": null})").value()) ==
        layers_of(starling::model::gpt_medium{}));
  const decoder_shape shape{3, 20, 5, 7, 11, 400, layer_keyword::silu};
  CHECK(parse_gpt2_config(gpt2_config_json(shape, 399)).value() == shape);
}

TEST_CASE("a config that is not implemented is rejected with its key") {
  support::check_error(parse_gpt2_config(R"({"model_type": "llama"})"), "model_type is \"llama\"");
  support::check_error(parse_gpt2_config("{}"), "no model_type");
  for (const std::string option :
       {R"("activation_function": "gelu")", R"("layer_norm_epsilon": 1e-6)",
        R"("tie_word_embeddings": false)", R"("scale_attn_weights": false)",
        R"("scale_attn_by_inverse_layer_idx": true)", R"("add_cross_attention": true)",
        R"("architectures": ["GPT2ForTokenClassification"])", R"("quantization_config": {})",
        R"("n_layer": 257)", R"("n_layer": -1)", R"("n_embd": "768")", R"("n_head": 0)",
        R"("n_head": 7)"}) {
    support::check_error(parse_gpt2_config(R"({"model_type": "gpt2", )" + option + '}'),
                         option.substr(1, option.find(':') - 2));
  }
}
