#include "deploy/config/keys/table_column.hpp"

#include "deploy/config/keys/bounds.hpp"
#include "optimizers/core/imbalance/class_weights.hpp"

namespace starling::deploy {

namespace {

using use = dataset::column::use;

constexpr std::size_t column_name_max = 256;

bool is_pair(const node& from) {
  return from.what == node::kind::map && from.children.size() == 1;
}

/// "sex" of `sex: text`, as if it stood alone.
node key_of(const node& pair) {
  node name = pair.children[0];
  name.what = node::kind::scalar;
  name.text = name.key;
  return name;
}

}  // namespace

value<dataset::column> column() {
  const value<use> type = one_of<use>({{"number", use::number}, {"text", use::text}});
  const auto factor = real<float>({0, float_max, true});
  const std::string accepted = "NAME, -NAME, NAME: " + type.accepted + " or a factor";
  const auto read = [=](const node& from, const std::filesystem::path& folder,
                        dataset::column& into) -> outcome {
    if (!is_pair(from) && from.what != node::kind::scalar) {
      return complain(from, describe(from) + " does not describe a column", accepted);
    }
    node name = from;
    into.what = use::only;
    if (is_pair(from)) {
      const node& said = from.children[0];
      if (!factor.read(said, folder, into.factor)) {
        into.what = use::number;
      } else if (auto wrong = type.read(said, folder, into.what)) {
        wrong->accepted += ", or a factor above 0";
        return wrong;
      }
      name = key_of(from);
    } else if (from.text.size() > 1 && from.text.starts_with('-')) {
      into.what = use::drop;
      name.text.erase(0, 1);
    }
    return read_text(name, column_name_max, false, into.name);
  };
  const auto write = [=](const dataset::column& x) {
    if (x.what == use::only) return quoted(x.name);
    if (x.what == use::drop) return quoted('-' + x.name);
    return quoted(x.name) + ": " + (x.factor == 1 ? type.write(x.what) : factor.write(x.factor));
  };
  return {"column", accepted, read, write};
}

value<dataset::given_scale> given_scale() {
  const auto mean = real<float>({-float_max, float_max});
  const auto deviation = real<float>({0, float_max, true});
  const std::string accepted = "NAME: [MEAN, DEVIATION]";
  const auto read = [=](const node& from, const std::filesystem::path& folder,
                        dataset::given_scale& into) -> outcome {
    const bool fits = is_pair(from) && from.children[0].what == node::kind::sequence &&
                      from.children[0].children.size() == 2;
    if (!fits) return complain(from, describe(from) + " gives no scale", accepted);
    const auto& numbers = from.children[0].children;
    if (auto wrong = mean.read(numbers[0], folder, into.mean)) return wrong;
    if (auto wrong = deviation.read(numbers[1], folder, into.deviation)) return wrong;
    return read_text(key_of(from), column_name_max, false, into.name);
  };
  const auto write = [=](const dataset::given_scale& x) {
    return quoted(x.name) + ": [" + mean.write(x.mean) + ", " + deviation.write(x.deviation) + ']';
  };
  return {"scale", accepted, read, write};
}

value<strategy::class_weighting> class_weighting() {
  const auto weight = real<float>({0, optimizers::class_weight_max, true});
  const std::string accepted =
      "none, balanced, or a list of CLASS: WEIGHT (each " + weight.accepted + ")";
  const auto read = [=](const node& from, const std::filesystem::path& folder,
                        strategy::class_weighting& into) -> outcome {
    const auto unknown = [&accepted](const node& what) {
      return complain(what, describe(what) + " gives no class weights", accepted);
    };
    const bool is_word = from.what == node::kind::scalar;
    const bool is_list = from.what == node::kind::sequence;
    const bool is_known = is_word ? from.text == "none" || from.text == "balanced"
                                  : is_list || from.what == node::kind::map;
    if (!is_known) return unknown(from);
    strategy::class_weighting all{.balanced = is_word && from.text == "balanced"};
    for (const node& child : from.children) {
      if (is_list && !is_pair(child)) return unknown(child);
      const node& entry = is_list ? child.children[0] : child;
      auto& one = all.given.emplace_back();
      one.name = entry.key;
      if (auto wrong = weight.read(entry, folder, one.value)) return wrong;
    }
    into = std::move(all);
    return std::nullopt;
  };
  const auto write = [=](const strategy::class_weighting& x) -> std::string {
    if (x.balanced) return "balanced";
    if (x.given.empty()) return "none";
    std::string text = "[";
    for (const auto& one : x.given) {
      text.append(text.size() > 1 ? ", " : "").append(quoted(one.name)).append(": ");
      text += weight.write(one.value);
    }
    return text + ']';
  };
  return {"word or list", accepted, read, write, true};
}

}  // namespace starling::deploy
