#include "optimizers/datasets/text/tokenizer_files.hpp"

#include <doctest/doctest.h>

#include <iomanip>

#include "tests/support/tiny_gpt2.hpp"

using namespace starling::optimizers;

namespace {

void check_tokens_of_transformers(const tokenizer_or_error& tokenizer) {
  REQUIRE_MESSAGE(tokenizer, tokenizer.error());
  std::ifstream lines(support::gpt2_vectors() / "tokens.txt");
  std::size_t count = 0;
  for (std::string line; std::getline(lines, line); ++count) {
    std::istringstream words(line);
    std::string hex;
    std::string text;
    words >> hex;
    for (std::size_t i = 0; i < hex.size(); i += 2)
      text += static_cast<char>(std::stoi(hex.substr(i, 2), nullptr, 16));
    std::vector<std::uint32_t> expected;
    for (std::uint32_t token = 0; words >> token;) expected.push_back(token);
    CHECK_MESSAGE((*tokenizer)->encode(text) == expected, text);
  }
  CHECK(count == 9);
  CHECK((*tokenizer)->end_of_text() == 299);
}

/// Replaces tokenizer.json by the two older files, with untidy line ends.
void write_older_files(const support::tiny_gpt2& folder) {
  const auto definition = read_tokenizer(folder.path()).value()->definition();
  std::ostringstream vocabulary;
  for (std::size_t i = 0; i < definition.vocabulary.size(); ++i) {
    vocabulary << (i == 0 ? '{' : ',') << std::quoted(definition.vocabulary[i]) << ':' << i;
  }
  std::ostringstream merges;
  merges << "#version: 0.2\r";
  for (const auto& [left, right] : definition.merges) merges << left << ' ' << right << " \r\n";
  folder.write("vocab.json", vocabulary.str() + '}');
  folder.write("merges.txt", merges.str());
  folder.remove("tokenizer.json");
  folder.remove("tokenizer_config.json");
}

}  // namespace

TEST_CASE("both forms of a tokenizer give the tokens of transformers, and one fingerprint") {
  const support::tiny_gpt2 folder;
  const auto single = read_tokenizer(folder.path() / "model.safetensors");
  check_tokens_of_transformers(single);
  write_older_files(folder);
  const auto older = read_tokenizer(folder.path());
  check_tokens_of_transformers(older);
  CHECK((*older)->fingerprint() == (*single)->fingerprint());

  folder.write("added_tokens.json", R"({"[PAD]": 300})");
  folder.write("special_tokens_map.json", R"({"eos_token": {"content": "[PAD]"}})");
  CHECK(read_tokenizer(folder.path()).value()->encode("[PAD]") == std::vector<std::uint32_t>{300});
  CHECK(read_tokenizer(folder.path()).value()->end_of_text() == 300);
}

TEST_CASE("options of a tokenizer that would give other tokens are rejected by name") {
  const auto changed = [](const char* file, const char* before, const char* after) {
    const support::tiny_gpt2 folder;
    folder.replace(file, before, after);
    return read_tokenizer(folder.path());
  };
  const char* const single = "tokenizer.json";
  using support::check_error;
  check_error(changed(single, "\"BPE\"", "\"WordPiece\""), "model.type is \"WordPiece\"");
  check_error(changed(single, "\"normalizer\": null", "\"normalizer\": {}"), "normalizer");
  check_error(changed(single, "\"lstrip\": false", "\"lstrip\": true"), "lstrip");
  check_error(changed(single, "\"add_prefix_space\": false", "\"add_prefix_space\": true"),
              "add_prefix_space");
  check_error(changed(single, "\"!\": 0", "\"!\": 1"), "without gaps or repeats");
  check_error(changed("tokenizer_config.json", "{", "{\"add_bos_token\": true,"), "add_bos_token");
  check_error(changed("tokenizer_config.json", "{", "{\"sep_token\": \"<x>\","), "has no number");
}

TEST_CASE("a tokenizer that is missing or cut short is reported") {
  const support::tiny_gpt2 folder;
  write_older_files(folder);
  std::string padding = "{";
  for (int i = 300; i < 400; ++i)
    padding += "\"t" + std::to_string(i) + "\":" + std::to_string(i) + ',';
  folder.replace("vocab.json", "{", padding);
  support::check_error(read_tokenizer(folder.path()), "merges.txt: it is cut short");
  folder.remove("merges.txt");
  support::check_error(read_tokenizer(folder.path()), "no merges.txt");
  folder.remove("vocab.json");
  CHECK(read_tokenizer(folder.path()).value() == nullptr);
  support::check_error(require_tokenizer(folder.path()), "it has no tokenizer");
  support::check_error(read_tokenizer(folder.path() / "gpt2"), "must be downloaded first");
}
