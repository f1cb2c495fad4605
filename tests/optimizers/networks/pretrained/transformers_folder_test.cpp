#include "optimizers/networks/pretrained/transformers_folder.hpp"

#include <doctest/doctest.h>

#include <cmath>

#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/core/models/loss.hpp"
#include "optimizers/inference/model_loader.hpp"
#include "optimizers/networks/build_network.hpp"
#include "tests/support/tiny_gpt2.hpp"

using namespace starling::optimizers;

TEST_CASE("a GPT-2 folder gives the logits of transformers, also through links") {
  const support::scratch_folder snapshot;
  for (const auto& file : transformers_files(support::gpt2_vectors() / "model")) {
    std::filesystem::create_symlink(file, snapshot.path() / file.filename());
  }
  const auto model = read_trained_model(snapshot.path());
  REQUIRE_MESSAGE(model, model.error());
  std::vector<float> tokens;
  for (const auto token : model->words.tokens_of("the Rays of Light"))
    tokens.push_back(static_cast<float>(token));
  const auto shares =
      dynamic_cast<const network&>(*model->network).next(model->parameters.values(), tokens);
  std::ifstream file(support::gpt2_vectors() / "logits.txt");
  std::vector<float> logits;
  for (float logit = 0; file >> logit;) logits.push_back(logit);
  REQUIRE(shares.size() == logits.size());
  for (std::size_t i = 0; i < logits.size(); ++i) {  // the file has five decimals
    CHECK(std::abs(std::log(shares[i] / shares[0]) - (logits[i] - logits[0])) < 1e-4F);
  }
}

TEST_CASE("a network with other heads does not take the weights, although their shapes fit") {
  const support::tiny_gpt2 folder;
  auto shape = read_transformers_shape(folder.path()).value();
  shape.heads = 4;
  const auto other = build_network(decoder_layers(shape), std::vector<std::size_t>{1, 4, 1}, 4, 300,
                                   loss_kind::cross_entropy);
  support::check_error(read_parameters(folder.path(), **other),
                       "has 2 layers of width 8 with 4 heads");
}

TEST_CASE("a saved model stays one beside a config.json") {
  const support::tiny_gpt2 folder;
  CHECK(transformers_folder_of(folder.path() / "model.safetensors") == folder.path());
  folder.write("model.safetensors",
               to_safetensors(std::vector<float>{1}, {{"w", 0, {1}}}, {{"output", "linear"}}));
  CHECK_FALSE(transformers_folder_of(folder.path()));
}

TEST_CASE("a folder that is incomplete says what it lacks") {
  const support::tiny_gpt2 folder;
  const auto read = [&] { return read_trained_model(folder.path()); };
  folder.remove("model.safetensors");
  support::check_error(read(), "neither model.safetensors nor");
  folder.write("pytorch_model.bin", "PK");
  support::check_error(read(), "pickled");
  folder.replace("config.json", "\"vocab_size\": 300", "\"vocab_size\": 299");
  support::check_error(read(), "its tokenizer has 300 tokens, but its model only 299");
  folder.remove("tokenizer.json");
  support::check_error(read(), "it has no tokenizer");
  folder.remove("config.json");
  support::check_error(read(), "it has no config.json");
  std::filesystem::create_directory(folder.path() / "snapshots");
  support::check_error(read(), "snapshots/");
}
