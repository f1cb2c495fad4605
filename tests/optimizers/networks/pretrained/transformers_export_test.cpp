#include "optimizers/networks/pretrained/transformers_export.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>

#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/core/models/loss.hpp"
#include "optimizers/networks/build_network.hpp"
#include "optimizers/networks/pretrained/transformers_folder.hpp"
#include "tests/support/tiny_gpt2.hpp"

using namespace starling::optimizers;

namespace {

trained_model exported_and_read(const trained_model& model) {
  const support::scratch_folder folder;
  const auto files = to_transformers(model).value();
  for (const auto& [name, bytes] : files) folder.write(name, bytes);
  CHECK(is_transformers_export(folder.path()));
  return read_transformers_model(folder.path()).value();
}

trained_model random_decoder(const std::vector<std::string>& layers) {
  trained_model out;
  out.network =
      build_network(layers, std::vector<std::size_t>{1, 4, 1}, 4, 256, loss_kind::cross_entropy)
          .value();
  out.parameters = starling::messages::tensor(out.network->dimension());
  starling::messages::random_source random(7);
  for (float& x : out.parameters.mutate()) x = static_cast<float>(0.3 * random.normal());
  return out;
}

}  // namespace

TEST_CASE("an exported GPT-2 has the bits and the tokens that were read") {
  const auto first = read_transformers_model(support::gpt2_vectors() / "model").value();
  const auto again = exported_and_read(first);
  CHECK(std::ranges::equal(again.parameters.values(), first.parameters.values()));
  CHECK(again.words.tokens_of("the<|endoftext|>") == first.words.tokens_of("the<|endoftext|>"));
  CHECK_FALSE(is_transformers_export(support::gpt2_vectors() / "model"));
}

TEST_CASE("a decoder with adapters and dropout predicts alike after they are merged and dropped") {
  const auto adapted = random_decoder(
      {"tied 8", "dropout 0.1", "residual", "layer_norm", "attention 2", "end", "residual",
       "layer_norm", "linear 12 lora 3", "gelu", "linear 8 lora 2", "end", "layer_norm", "end"});
  const auto next = [](const trained_model& model) {
    return dynamic_cast<const network&>(*model.network)
        .next(model.parameters.values(), std::vector<float>{5, 200, 17});
  };
  // The sums are in another order.
  CHECK(std::ranges::equal(next(adapted), next(exported_and_read(adapted)),
                           [](float a, float b) { return std::abs(a / b - 1) < 1e-4F; }));
}

TEST_CASE("a language model with other layers is not exported") {
  support::check_error(to_transformers(random_decoder({"embed 8", "linear auto"})),
                       "export it to ONNX");
}
