#include "optimizers/core/data/load.hpp"

#include <utility>

#include "optimizers/core/data/digits.hpp"
#include "optimizers/datasets/array/idx.hpp"
#include "optimizers/datasets/array/npy.hpp"
#include "optimizers/datasets/array/npz.hpp"
#include "optimizers/datasets/picture/picture_folder.hpp"
#include "optimizers/datasets/table/csv.hpp"
#include "optimizers/datasets/text/sentences.hpp"
#include "optimizers/datasets/text/text_file.hpp"

namespace starling::optimizers {
namespace {

struct loader {
  std::uint64_t seed;

  auto operator()(const starling::dataset::digits& o) const { return load_digits(o, seed); }
  auto operator()(const starling::dataset::idx& o) const { return load_idx(o); }
  auto operator()(const starling::dataset::csv& o) const { return load_csv(o, seed); }
  auto operator()(const starling::dataset::npy& o) const { return load_npy(o, seed); }
  auto operator()(const starling::dataset::npz& o) const { return load_npz(o, seed); }
  auto operator()(const starling::dataset::pictures& o) const { return load_pictures(o, seed); }
  auto operator()(const starling::dataset::text& o) const { return load_text(o); }
  auto operator()(const starling::dataset::sentences& o) const { return load_sentences(o, seed); }
};

}  // namespace

const std::filesystem::path* path_of(const starling::dataset::options& options) {
  return std::visit(
      [](const auto& o) -> const std::filesystem::path* {
        if constexpr (requires { o.path; }) return &o.path;
        return nullptr;
      },
      options);
}

starling::dataset::options at_path(starling::dataset::options options, std::filesystem::path path) {
  std::visit(
      [&path](auto& o) {
        if constexpr (requires { o.path; }) o.path = std::move(path);
      },
      options);
  return options;
}

messages::result<data_split, data_error> load(const starling::dataset::options& options,
                                              std::uint64_t seed) {
  const bool given = std::visit(
      [](const auto& o) {
        if constexpr (requires { o.scale; }) return o.scale == starling::dataset::scaling::given;
        return false;
      },
      options);
  if (given && !std::holds_alternative<starling::dataset::csv>(options)) {
    return messages::failure{
        data_error{.expected = "data.scale: given with a table alone", .found = "it elsewhere"}};
  }
  return std::visit(loader{seed}, options);
}

}  // namespace starling::optimizers
