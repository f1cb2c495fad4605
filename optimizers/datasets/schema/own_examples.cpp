#include "optimizers/datasets/schema/own_examples.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <variant>

#include "optimizers/core/data/load.hpp"
#include "optimizers/core/data/scaling.hpp"
#include "optimizers/datasets/picture/picture_folder.hpp"
#include "optimizers/datasets/schema/known_word.hpp"
#include "optimizers/datasets/table/column_roles.hpp"
#include "optimizers/datasets/text/bpe_tokenizer.hpp"

namespace starling::optimizers {
namespace {

std::string class_name(const dataset& of, std::size_t number) {
  return of.class_names.empty() ? std::to_string(number) : of.class_names[number];
}

/// Others scale theirs alike: not at all, or as bytes are.
bool scaled_like_others(const data_split& read) {
  const auto& [offset, factor, missing] = read.scaling;
  const auto bytes = alike(offset.size(), 0, 1.0F / 255);
  return read.target.offset == 0 && read.target.factor == 1 && offset == bytes.offset &&
         factor == bytes.factor;
}

/// Appends the examples whose class is known; returns how many are left out.
std::size_t append(const dataset& from, const std::vector<std::string>& classes, dataset& to) {
  if (from.tokenizer) {  // all members have the same
    to.inputs.insert(to.inputs.end(), from.inputs.begin(), from.inputs.end());
    to.targets.insert(to.targets.end(), from.targets.begin(), from.targets.end());
    return 0;
  }
  std::vector<std::optional<std::size_t>> places(from.classes);
  for (std::size_t c = 0; c < from.classes; ++c)
    places[c] = find_word(classes, class_name(from, c));
  std::size_t left_out = 0;
  for (std::size_t i = 0; i < from.size(); ++i) {
    float target = from.targets[i];
    if (from.classes > 0) {
      const auto at = places[static_cast<std::size_t>(target)];
      if (!at) {
        ++left_out;
        continue;
      }
      target = static_cast<float>(*at);
    }
    const auto inputs = from.input(i);
    to.inputs.insert(to.inputs.end(), inputs.begin(), inputs.end());
    to.targets.push_back(target);
  }
  return left_out;
}

}  // namespace

messages::result<own_examples, data_error> read_own_examples(
    std::string name, const starling::dataset::options& options, std::uint64_t seed, bool verbatim,
    std::size_t smallest_cell, const shared_names& shared) {
  const auto* path = path_of(options);
  const auto* pictures = std::get_if<starling::dataset::pictures>(&options);
  const bool site_pictures =
      pictures != nullptr &&
      pictures->scale != starling::dataset::scaling::given;  // `load` rejects that
  auto read = site_pictures ? load_pictures(*pictures, seed, 1) : load(options, seed);
  if (!read) return messages::failure{read.error()};
  if (!scaled_like_others(*read)) {
    return messages::failure{
        data_error{.file = path->string(),
                   .expected = "bytes, or data.scale: none, since members do not see what others' "
                               "numbers are scaled by",
                   .found = "numbers that are scaled by what they are"}};
  }
  if (!read->train->token_pairs.empty()) {
    return messages::failure{
        data_error{.file = path->string(),
                   .expected = "data.vocabulary: 256 or a data.tokenizer, since each member would "
                               "find other pairs in its text",
                   .found = std::to_string(read->train->classes)}};
  }
  const bool bytes = std::holds_alternative<starling::dataset::text>(options);  // all have them all
  own_examples out{*std::move(read), {std::move(name), {}}};
  const auto& train = *out.examples.train;
  const auto size = std::to_string(train.features);
  out.told.schema.label = "examples of " + size + " numbers";
  out.told.schema.inputs = {size + " numbers"};
  if (train.tokenizer) {  // its fingerprint stands for the classes
    out.told.schema.label =
        "pieces of " + size + " tokens of the tokenizer " + train.tokenizer->fingerprint();
    return out;
  }
  site_summary summary;
  const naming_rule naming(smallest_cell, shared);
  for (std::size_t c = 0; c < train.classes; ++c) {
    const auto count = std::ranges::count(train.targets, static_cast<float>(c));
    if (bytes || naming.allows_class(class_name(train, c), static_cast<std::size_t>(count))) {
      out.told.schema.classes.push_back(class_name(train, c));
      summary.class_counts.push_back(static_cast<std::uint64_t>(count));
    }
  }
  if (!verbatim) out.told.schema.summary = std::move(summary);
  return out;
}

data_split join_own_examples(std::vector<own_examples> all, const joint_schema& joint) {
  data_split out;
  auto train = std::make_shared<dataset>();
  auto test = std::make_shared<dataset>();
  for (auto& one : all) {
    const auto train_before = train->size();
    const auto test_before = test->size();
    const auto left_out = append(*one.examples.train, joint.schema.classes, *train) +
                          append(*one.examples.test, joint.schema.classes, *test);
    const auto& name = one.told.name;
    out.members.push_back({name, train->size() - train_before, test->size() - test_before});
    if (left_out > 0) {
      one.examples.remarks.push_back(std::to_string(left_out) +
                                     " examples are left out, as hardly anybody has their class");
    }
    for (const auto& remark : one.examples.remarks) {
      out.remarks.push_back(std::string(name).append(": ").append(remark));
    }
  }
  for (auto* half : {train.get(), test.get()}) {
    half->name = "examples of " + (all.size() == 1 ? all.front().told.name
                                                   : std::to_string(all.size()) + " members");
    half->features = all.front().examples.train->features;
    half->shape = all.front().examples.train->shape;
    half->tokenizer = all.front().examples.train->tokenizer;
    half->classes = half->tokenizer ? half->tokenizer->size() : joint.schema.classes.size();
    half->class_names = joint.schema.classes;
  }
  out.is_split_by_hash =
      std::ranges::all_of(all, [](const auto& one) { return one.examples.is_split_by_hash; });
  out.is_split_by_position =
      std::ranges::any_of(all, [](const auto& one) { return one.examples.is_split_by_position; });
  out.scaling = all.front().examples.scaling;
  out.class_counts = joint.class_counts;
  out.remarks.insert(out.remarks.end(), joint.remarks.begin(), joint.remarks.end());
  out.train = std::move(train);
  out.test = std::move(test);
  return out;
}

}  // namespace starling::optimizers
