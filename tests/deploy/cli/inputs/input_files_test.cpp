#include "deploy/cli/inputs/input_files.hpp"

#include <doctest/doctest.h>

#include "tests/support/scratch_folder.hpp"

using namespace starling::deploy;

namespace {

struct input_folder : support::scratch_folder {
  explicit input_folder(const std::vector<std::string>& files) {
    for (const auto& name : files) {
      create_directories((path() / name).parent_path());
      write(name, "x");
    }
  }

  /// The names, each followed by "?" if the file is missing and by "!" if it is a secret.
  [[nodiscard]] std::string list(std::vector<named_path> paths) const {
    for (auto& named : paths) named.path = path() / named.path;
    const auto files = list_input_files(paths);
    REQUIRE(files);
    std::string names;
    for (const auto& file : *files) {
      names += (names.empty() ? "" : " ") + file.path.lexically_relative(path()).string();
      if (file.found == local_input::state::missing) names += '?';
      if (file.found == local_input::state::secret) names += '!';
    }
    return names;
  }
};

}  // namespace

TEST_CASE("the mapping beside a table goes with it") {
  const input_folder folder({"t/a.csv", "t/a.mapping.yaml", "t/b.mapping.yaml"});
  CHECK(folder.list({{"t/a.csv", path_use::required, ""}}) == "t/a.csv");  // another tool's file
  for (const auto* name : {"t/a.mapping.yaml", "t/b.mapping.yaml"})
    folder.write(name, "variables: {age: years}");
  CHECK(folder.list({{"t/a.csv", path_use::required, ""}}) == "t/a.csv t/a.mapping.yaml");
}

TEST_CASE("a file is listed once, as present, missing or secret") {
  const input_folder folder({"a", "data/key", "out"});
  CHECK(folder.list({{"a", path_use::required, ""},
                     {"./a", path_use::if_present, ""},
                     {"b", path_use::required, ""},
                     {"c", path_use::if_present, ""},
                     {"data", path_use::required, ""},
                     {"data/key", path_use::secret, ""},
                     {"out", path_use::not_read, ""}}) == "a b? data/key!");
}

TEST_CASE("a directory stands for its files, through links but without loops and hidden files") {
  const input_folder folder({"p/cat/1.png", "p/cat/.DS_Store", "p/.git/config", "dogs/2.png"});
  std::filesystem::create_directory_symlink("../dogs", folder.path() / "p/dog");
  std::filesystem::create_directory_symlink("..", folder.path() / "p/cat/up");
  std::filesystem::create_symlink("nowhere", folder.path() / "p/broken");
  CHECK(folder.list({{"p", path_use::required, ""}}) == "p/cat/1.png p/dog/2.png");
}

TEST_CASE("an IDX set is its four files, also where a prefix names it") {
  const input_folder folder({"a-train-images-idx3-ubyte", "a-train-labels-idx1-ubyte",
                             "a-test-images-idx3-ubyte", "a-test-labels-idx1-ubyte",
                             "b-train-images-idx3-ubyte"});
  CHECK(folder.list({{"a", path_use::idx_set, ""}}) ==
        "a-test-images-idx3-ubyte a-test-labels-idx1-ubyte a-train-images-idx3-ubyte "
        "a-train-labels-idx1-ubyte");
  CHECK(folder.list({{"b", path_use::idx_set, ""}}) == "b?");
}

TEST_CASE("of a run directory only the model and what belongs to it are listed") {
  const input_folder folder(
      {"out/model.safetensors", "out/held_out.json", "out/embedder.onnx", "out/report.html"});
  CHECK(folder.list({{"out", path_use::parameters, ""}}) == "out/model.safetensors");
  for (const char* model : {"out", "out/model.safetensors"}) {
    CHECK(folder.list({{model, path_use::saved_model, ""}}) ==
          "out/embedder.onnx out/held_out.json out/model.safetensors");
  }
}
