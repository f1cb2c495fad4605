#include <array>
#include <charconv>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "optimizers/vectors/text/text_embedder.hpp"
#include "optimizers/vectors/vector_store.hpp"

namespace starling::deploy {

namespace {

struct embed_arguments {
  std::string text;
  std::string model;
  std::size_t dimension = 0;
  bool folds = false;
};

/// With the fewest digits that give the same float32 values back.
std::string embedding_as_json(const std::vector<float>& vector) {
  std::string line;
  for (const float number : vector) {
    std::array<char, 32> digits{};
    line += line.empty() ? '[' : ',';
    line.append(digits.data(), std::to_chars(digits.begin(), digits.end(), number).ptr);
  }
  return line + "]\n";
}

int print_embedding(const embed_arguments& a) {
  const auto embedder = optimizers::load_text_embedder({a.model, a.dimension, a.folds});
  if (!embedder) return refuse(embedder.error());
  const auto vector = (*embedder)->embed(a.text);
  if (!vector) return refuse(vector.error());
  if (const auto warning = (*embedder)->warning_for(a.text); !warning.empty())
    std::cerr << "starling: warning: " << warning << '\n';
  std::cout << embedding_as_json(*vector) << std::flush;
  return std::cout ? exit_success : exit_failed;
}

}  // namespace

void add_embed(CLI::App& program, int& status) {
  auto* command = program.add_subcommand("embed", "Print the embedding vector of a text");
  auto a = std::make_shared<embed_arguments>();
  command->add_option("TEXT", a->text, "Text to embed. Its vector is printed as a JSON array")
      ->required()
      ->type_name("");
  command
      ->add_option("--model", a->model,
                   "ONNX file of a sentence model such as all-MiniLM-L6-v2, or its folder with "
                   "`vocab.txt`. Default: the hashing embedder")
      ->type_name("PATH");
  command
      ->add_option("--dimension", a->dimension,
                   "Dimension of the vector. Default: 384, or that of the model")
      ->type_name("N")
      ->check(whole_number(1, optimizers::vector_dimension_max));
  command
      ->add_flag(
          "--fold", a->folds,
          "Use version 2 of the hashing embedder, which ignores case and width in all scripts")
      ->excludes("--model");
  command->callback([a, command, &status] {
    const bool lacks_path = command->count("--model") > 0 && a->model.empty();
    status = lacks_path ? refuse("--model: the path is empty") : print_embedding(*a);
  });
}

}  // namespace starling::deploy
