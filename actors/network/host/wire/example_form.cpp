#include "actors/network/host/wire/example_form.hpp"

#include <algorithm>
#include <memory>
#include <sstream>
#include <utility>
#include <vector>

#include "messages/types/content_hash.hpp"

namespace starling::actors {

namespace {

std::string words_of(const auto& values) {
  std::ostringstream text;
  for (const auto& value : values) text << (text.tellp() > 0 ? " " : "") << value;
  return text.str();
}

std::string scaling_hash(const optimizers::data_split& examples) {
  messages::content_hash hash;
  hash.add(std::as_bytes(std::span(examples.scaling.offset)));
  hash.add(std::as_bytes(std::span(examples.scaling.factor)));
  const std::array target{examples.target.offset, examples.target.factor};
  hash.add(std::as_bytes(std::span(target)));
  return hash.hex();
}

/// What all hosts must have alike.
std::string meaning_of(const optimizers::data_split& examples) {
  const auto& train = *examples.train;
  return to_lines({{"the features", std::to_string(train.features)},
                   {"the shape", words_of(train.shape)},
                   {"the names of the features", words_of(train.feature_names)},
                   {"the target", train.classes == 0 ? "a number" : "a class"},
                   {"the names of the classes", words_of(train.class_names)},
                   {"the scaling", scaling_hash(examples)}});
}

/// The first line of a form.
struct class_line {
  std::size_t classes = 0;
  std::vector<std::uint64_t> counts{};
};

class_line class_line_in(const std::string& form) {
  std::istringstream numbers(form.substr(0, form.find('\n')));
  class_line read;
  numbers >> read.classes;
  const auto counts_max = std::min(read.classes, optimizers::classes_max);
  for (std::uint32_t count = 0; read.counts.size() < counts_max && numbers >> count;)
    read.counts.push_back(count);
  return read;
}

void set_classes(std::shared_ptr<const optimizers::dataset>& examples, std::size_t classes) {
  if (!examples || examples->classes == classes) return;
  auto copy = std::make_shared<optimizers::dataset>(*examples);
  copy->classes = classes;
  examples = std::move(copy);
}

}  // namespace

std::string example_form(const optimizers::data_split& examples, bool counts_classes) {
  const auto& train = *examples.train;
  std::vector<std::size_t> numbers{train.classes};
  for (std::size_t c = 0; counts_classes && c < train.classes; ++c)
    numbers.push_back(
        static_cast<std::size_t>(std::ranges::count(train.targets, static_cast<float>(c))));
  return words_of(numbers) + '\n' + meaning_of(examples);
}

messages::result<optimizers::data_split, std::string> fit_to_forms(
    optimizers::data_split own, std::span<const told_example_form> forms) {
  const auto here = settings_in(meaning_of(own));
  auto classes = own.train->classes;
  std::vector<std::uint64_t> counts;
  bool all_count = true;
  for (const auto& [host, form] : forms) {
    const auto there = settings_in(form);
    if (const auto keys = differing_keys(here, there); !keys.empty()) {
      return messages::failure{"the examples of host " + host + " differ in " +
                               describe_differences(keys, here, there) +
                               "; all hosts must prepare theirs in the same way"};
    }
    const auto told = class_line_in(form);
    const bool can_grow = own.train->classes > 0 && own.train->class_names.empty();
    if (told.classes > classes && (!can_grow || told.classes > optimizers::classes_max)) {
      return messages::failure{"host " + host + " has " + std::to_string(told.classes) +
                               " classes, and this host " + std::to_string(own.train->classes)};
    }
    classes = std::max(classes, told.classes);
    all_count = all_count && !told.counts.empty();
    counts.resize(std::max(counts.size(), told.counts.size()));
    for (std::size_t c = 0; c < told.counts.size(); ++c) counts[c] += told.counts[c];
  }
  set_classes(own.train, classes);
  set_classes(own.validation, classes);
  set_classes(own.test, classes);
  counts.resize(all_count ? classes : 0);
  own.class_counts = std::move(counts);
  return own;
}

}  // namespace starling::actors
