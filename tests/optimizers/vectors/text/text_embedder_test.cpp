#include "optimizers/vectors/text/text_embedder.hpp"

#include <numeric>

#include <doctest/doctest.h>

#include "optimizers/onnx/format/onnx_graph.hpp"
#include "optimizers/vectors/text/word_piece.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;

namespace {

using tokens = std::vector<std::int64_t>;

constexpr const char* vocabulary = "[UNK]\n[CLS]\n[SEP]\ndoor\n##s\ncafe\n!\n门\nDoor\n";

/// Token i has the vector (i, 1).
std::string tiny_model(const char* input = "input_ids") {
  std::vector<float> table(18, 1);
  for (std::size_t i = 0; i < 9; ++i) table[2 * i] = static_cast<float>(i);
  optimizers::onnx_graph graph;
  const auto rows = graph.add("Gather", {graph.constant({9, 2}, table), input});
  return graph.file({input, {1, -1}, true}, rows, {"rows", {1, -1, 2}}, {});
}

bool mentions(const std::string& message, const char* part) {
  return message.find(part) != std::string::npos;
}

}  // namespace

TEST_CASE("WordPiece lower-cases, strips accents, splits punctuation and takes longest pieces") {
  const auto uncased = *optimizers::word_piece::read(vocabulary, {});
  CHECK(uncased.encode(" Doors,\tCAFÉ!门门") == tokens{1, 3, 4, 0, 5, 6, 7, 7, 2});
  CHECK(uncased.encode("doorsx do\u00ADor\u00A0cafe\u0301") == tokens{1, 0, 3, 5, 2});
  CHECK(uncased.encode("[SEP]") == tokens{1, 0, 0, 0, 2});
  CHECK(uncased.encode("door" + std::string(96, 's')).size() == 99);
  CHECK(uncased.encode("door" + std::string(97, 's')) == tokens{1, 0, 2});
  const auto cased = *optimizers::word_piece::read(vocabulary, {false, false});
  CHECK(cased.encode("Door café") == tokens{1, 8, 0, 2});
  const auto windows = optimizers::word_piece::read("\xEF\xBB\xBF[UNK]\r\n[CLS]\r\n[SEP]\r\na", {});
  CHECK(windows->encode("a") == tokens{1, 3, 2});
  CHECK(mentions(optimizers::word_piece::read("a\nb\n", {}).error(), "no line [CLS]"));
}

TEST_CASE("the hashing embedder gives unit vectors that are close for shared words") {
  const auto embedder = *optimizers::load_text_embedder({});
  CHECK(embedder->name() == "hashing");
  CHECK(embedder->dimension() == 384);
  const auto door = *embedder->embed("The east door sticks");
  const auto cosine = [&](const char* text) {
    return std::inner_product(door.begin(), door.end(), embedder->embed(text)->begin(), 0.0);
  };
  CHECK(cosine("the EAST door, sticks!") > 0.9);
  CHECK(cosine("The east door sticks") == doctest::Approx(1));
  CHECK(cosine("which door is broken?") > cosine("add an index") + 0.1);
  CHECK(mentions(embedder->embed("").error(), "no letter or digit"));
  CHECK(mentions(embedder->embed("?!").error(), "no letter or digit"));
  CHECK(embedder->embed("caf\xE9").error() == "the text is not UTF-8 at byte 4");
  CHECK(mentions(embedder->embed(std::string((1U << 20U) + 1, 'a')).error(), "1 MiB"));
  CHECK_FALSE(optimizers::load_text_embedder({.dimension = 16'385}));
}

TEST_CASE("a sentence model gives the mean over its tokens at length 1, within its token limit") {
  const support::scratch_folder folder;
  const auto file = folder.write("model.onnx", tiny_model());
  (void)folder.write("vocab.txt", vocabulary);
  const auto whole = *optimizers::load_text_embedder({.model = file.parent_path()});
  CHECK(whole->dimension() == 2);
  const auto vector = *whole->embed("Doors");  // tokens 1, 3, 4 and 2
  CHECK(vector[0] / vector[1] == doctest::Approx(2.5));
  CHECK(vector[0] * vector[0] + vector[1] * vector[1] == doctest::Approx(1));
  CHECK_FALSE(whole->embed(" \n"));
  CHECK(whole->name() == (*optimizers::load_text_embedder({.model = file}))->name());

  (void)folder.write("sentence_bert_config.json", R"({"max_seq_length": 4})");
  const auto limited = *optimizers::load_text_embedder({.model = file});
  CHECK(*limited->embed("doors cafe") == vector);
  CHECK(limited->truncates("doors cafe"));
  CHECK_FALSE(limited->truncates("doors"));
  CHECK(limited->name() != whole->name());
}

TEST_CASE("a sentence model that would give wrong vectors is rejected with the cause") {
  const support::scratch_folder folder;
  const auto file = folder.write("model.onnx", tiny_model());
  const auto error = [&](std::size_t dimension = 0) {
    return optimizers::load_text_embedder({.model = file, .dimension = dimension}).error();
  };
  CHECK(mentions(error(), "vocab.txt is missing"));
  (void)folder.write("vocab.txt", vocabulary + std::string("extra\n"));
  CHECK(mentions(error(384), "dimension 2, but 384 is required"));
  CHECK(mentions((*optimizers::load_text_embedder({.model = file}))->embed("extra").error(),
                 "the embedding model failed"));
  (void)folder.write("model.onnx", tiny_model("pixels"));
  CHECK(mentions(error(), "it has the input 'pixels'"));
  (void)folder.write("model.onnx", "version https://git-lfs.github.com/spec/v1\n");
  CHECK(mentions(error(), "git lfs pull"));
  (void)folder.write("config.json", R"({"max_position_embeddings": "many"})");
  CHECK(mentions(error(), "max_position_embeddings must be a number"));
  (void)folder.write("tokenizer_config.json", R"({"tokenizer_class": "MPNetTokenizer"})");
  CHECK(mentions(error(), "tokenizer_class"));
  CHECK(mentions(optimizers::load_text_embedder({.model = file / "x"}).error(), "no such file"));
}

TEST_CASE("a sentence model's vocabulary may be in tokenizer.json, under the same embedder name") {
  const support::scratch_folder folder;
  const auto file = folder.write("model.onnx", tiny_model());
  (void)folder.write("tokenizer.json", R"({"normalizer": {"lowercase": false}, "model": {"vocab":
      {"[UNK]": 0, "[CLS]": 1, "[SEP]": 2, "door": 3, "Door": 4}}})");
  const auto model = *optimizers::load_text_embedder({.model = file});
  const auto vector = *model->embed("Door");
  CHECK(vector[0] / vector[1] == doctest::Approx(7.0 / 3));
  (void)folder.write("vocab.txt", "[UNK]\n[CLS]\n[SEP]\ndoor\nDoor\n");
  CHECK((*optimizers::load_text_embedder({.model = file}))->name() == model->name());
}

TEST_CASE("modules, prompts and tokens that a sentence model would ignore are rejected by name") {
  const auto check_rejected = [](const char* name, const char* text, const char* cause) {
    const support::scratch_folder folder;
    const auto file = folder.write("model.onnx", tiny_model());
    (void)folder.write("vocab.txt", vocabulary);
    (void)folder.write(name, text);
    const auto error = optimizers::load_text_embedder({.model = file}).error();
    CHECK_MESSAGE((mentions(error, name) && mentions(error, cause)), error);
  };
  check_rejected("modules.json", R"([{"type": "sentence_transformers.models.Dense"}])", "Dense");
  check_rejected("config_sentence_transformers.json",
                 R"({"default_prompt_name": "q", "prompts": {"q": "query: "}})", "query: ");
  check_rejected("tokenizer.json", R"({"added_tokens": [{"content": "hinge"}]})", "hinge");
  check_rejected("tokenizer.json", R"({"model": {"type": "BPE"}})", "BPE");
  check_rejected("added_tokens.json", R"({"hinge": 9})", "added tokens");
}
