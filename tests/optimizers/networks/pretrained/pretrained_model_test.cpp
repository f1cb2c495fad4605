#include "optimizers/networks/pretrained/pretrained_model.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "optimizers/datasets/text/tokenizer_files.hpp"
#include "tests/support/tiny_gpt2.hpp"

using namespace starling;

TEST_CASE("a pretrained model is a network with its folder's layers and the file's options") {
  const auto folder = support::gpt2_vectors() / "model";
  const auto resolved = optimizers::resolve_pretrained(model::pretrained{folder, 2, true}).value();
  const auto& network = std::get<model::network>(resolved);
  CHECK(network.recompute);
  CHECK(network.stack.front() == "tied 8 positions 16 vocabulary 300");
  CHECK(std::ranges::count(network.stack, "linear 12 lora 2") == 2);
  CHECK(std::holds_alternative<model::softmax>(
      optimizers::resolve_pretrained(model::softmax{}).value()));
  support::check_error(optimizers::resolve_pretrained(model::pretrained{}), "set model.folder");
  support::check_error(optimizers::resolve_pretrained(model::pretrained{folder / "x"}),
                       "no such folder");
}

TEST_CASE("a pretrained model takes texts of its tokens, no longer than its positions") {
  const auto folder = support::gpt2_vectors() / "model";
  const model::options given = model::pretrained{folder};
  optimizers::dataset train;
  CHECK(optimizers::misfit_of_pretrained(given, train).value().ends_with("set data.kind to text"));
  train.tokenizer = optimizers::read_tokenizer(folder).value();
  train.features = 17;
  CHECK(optimizers::misfit_of_pretrained(given, train).value().ends_with("at most 16 tokens"));
  train.features = 16;
  CHECK_FALSE(optimizers::misfit_of_pretrained(given, train));
  train.classes = 301;
  CHECK(optimizers::misfit_of_pretrained(given, train).value().ends_with("only 300"));
}

TEST_CASE("the start folder gives its tokenizer to a text that names none") {
  const support::tiny_gpt2 folder;
  const auto tokenizer_with = [&](model::options given, dataset::options data) {
    optimizers::adopt_start_folder(folder.path(), given, data);
    return std::get<dataset::text>(optimizers::with_model_tokenizer(data, given)).tokenizer;
  };
  CHECK(tokenizer_with(model::pretrained{"other"}, dataset::text{}) == folder.path());
  CHECK(tokenizer_with(model::gpt_medium{}, dataset::text{}) == folder.path());
  CHECK(tokenizer_with(model::pretrained{}, dataset::text{.path = "a", .tokenizer = "own"}) ==
        "own");
  CHECK(tokenizer_with(model::torchscript{}, dataset::text{}).empty());
}
