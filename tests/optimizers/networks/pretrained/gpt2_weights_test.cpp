#include "optimizers/networks/pretrained/gpt2_weights.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <limits>

#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/networks/pretrained/transformers_folder.hpp"
#include "tests/support/tiny_gpt2.hpp"

using namespace starling::optimizers;

namespace {

/// The tiny model's tensors, to be changed and written again.
struct rewritten {
  support::tiny_gpt2 folder;
  trained_model model = read_transformers_model(folder.path()).value();
  std::map<std::string, std::pair<std::vector<std::size_t>, std::vector<float>>> tensors;

  rewritten() {
    const auto layout = gpt2_layout_of(*model.network).value();
    for (const auto& one : layout.tensors) {
      const auto numbers = model.parameters.values().subspan(one.block.offset, one.block.size());
      tensors[one.name] = {one.block.shape, {numbers.begin(), numbers.end()}};
    }
  }
  void write(const std::string& file, bool (*has)(const std::string&)) const {
    std::vector<float> numbers;
    std::vector<parameter_block> blocks;
    for (const auto& [name, tensor] : tensors) {
      if (!has(name)) continue;
      blocks.push_back({name, numbers.size(), tensor.first});
      numbers.insert(numbers.end(), tensor.second.begin(), tensor.second.end());
    }
    folder.write(file, to_safetensors(numbers, blocks, {}));
  }
  [[nodiscard]] auto read() const {
    return read_gpt2_weights(folder.path(), *model.network, *gpt2_layout_of(*model.network));
  }
  [[nodiscard]] auto written_and_read() const {
    write("model.safetensors", [](const std::string&) { return true; });
    return read();
  }
};

}  // namespace

TEST_CASE("weights are the same without the prefix, beside masks and a tied head, and in shards") {
  rewritten one;
  one.tensors["h.0.attn.bias"] = {{1, 1}, {1}};
  one.tensors["lm_head.weight"] = one.tensors["wte.weight"];
  CHECK(std::ranges::equal(one.written_and_read().value().values(), one.model.parameters.values()));

  one.folder.remove("model.safetensors");
  one.folder.write("model.safetensors.index.json",
                   R"({"weight_map": {"a": "1.safetensors", "b": "2.safetensors"}})");
  one.write("1.safetensors", [](const std::string& name) { return name < "h.1"; });
  support::check_error(one.read(), "2.safetensors: cannot be read");
  one.write("2.safetensors", [](const std::string& name) { return name >= "h.1"; });
  CHECK(std::ranges::equal(one.read().value().values(), one.model.parameters.values()));
  const auto original = gpt2_weights_fingerprint(support::gpt2_vectors() / "model");
  CHECK(gpt2_weights_fingerprint(one.folder.path()) == original);
  one.tensors["ln_f.bias"].second[0] += 1;
  one.write("2.safetensors", [](const std::string& name) { return name >= "h.1"; });
  CHECK(gpt2_weights_fingerprint(one.folder.path()) != original);
  CHECK(transformers_files(one.folder.path()).size() == 6);
}

TEST_CASE("a tensor that does not belong, fit or hold numbers is named") {
  const auto changed = [](const auto& change) {
    rewritten one;
    change(one.tensors);
    return one.written_and_read();
  };
  using support::check_error;
  check_error(changed([](auto& t) { t.erase("ln_f.bias"); }), "lack the tensor ln_f.bias");
  check_error(changed([](auto& t) { t["h.2.ln_1.bias"] = t["ln_f.bias"]; }),
              "h.2.ln_1.bias is not part");
  check_error(changed([](auto& t) { t["transformer.ln_f.bias"] = t["ln_f.bias"]; }), "twice");
  check_error(changed([](auto& t) {
                t["wpe.weight"].first = {8, 16};
              }),
              "[8,16], but config.json gives [16,8]");
  check_error(
      changed([](auto& t) { t["ln_f.bias"].second[3] = std::numeric_limits<float>::infinity(); }),
      "not finite");
  check_error(changed([](auto& t) {
                t["lm_head.weight"] = t["wte.weight"];
                t["lm_head.weight"].second.back() += 1;
              }),
              "only tied embeddings");
}

TEST_CASE("an index names files of its own folder") {
  support::check_error(parse_weight_index(R"({"weight_map": {"a": "../a.safetensors"}})"),
                       "in this folder");
  support::check_error(parse_weight_index("{}"), "1 to 4096 files");
}
