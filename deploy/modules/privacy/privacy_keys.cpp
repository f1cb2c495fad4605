#include <algorithm>
#include <set>

#include "deploy/config/key.hpp"
#include "deploy/config/key_registry.hpp"
#include "deploy/config/keys/bounds.hpp"

// Differential privacy.

namespace starling::deploy {

namespace {

using dataset::declared_column;

/// A number that may be left out.
value<std::optional<double>> optional_number(const value<double>& number) {
  const auto read = [number](const node& from, const std::filesystem::path& folder,
                             std::optional<double>& into) -> outcome {
    return from.text == "mean" ? std::nullopt : number.read(from, folder, into.emplace());
  };
  const auto write = [number](const std::optional<double>& x) {
    return x ? number.write(*x) : "mean";
  };
  return {number.type, number.accepted + ", or mean", read, write};
}

/// A list of words, none of them twice.
value<std::vector<std::string>> distinct_words() {
  auto how = list(text(256, false), 0, 10'000);
  how.read = [read = how.read](const node& from, const std::filesystem::path& folder,
                               std::vector<std::string>& into) -> outcome {
    if (auto wrong = read(from, folder, into)) return wrong;
    if (std::set<std::string>(into.begin(), into.end()).size() == into.size()) return std::nullopt;
    return complain(from, "a word is listed twice", "each word once");
  };
  return how;
}

value<declared_column> declared_column_value() {
  const auto number = real<double>({-1e30, 1e30});
  std::vector parts{
      part("name", text(256, false), &declared_column::name, "The column's name or number."),
      part("words", distinct_words(), &declared_column::words,
           "The words of a categorical column. Leave it out for numbers."),
      part("mean", number, &declared_column::mean, "Is subtracted from each number. Default: 0."),
      part("deviation", real<double>({1e-30, 1e30}), &declared_column::deviation,
           "Divides the difference. Default: 1."),
      part("fill", optional_number(number), &declared_column::fill,
           "Replaces a missing number. Default: the mean.")};
  std::for_each(parts.begin() + 1, parts.end(), [](auto& one) { one.required = false; });
  return record<declared_column>(std::move(parts), [](const declared_column& column) {
    const bool scaled = column.mean != 0 || column.deviation != 1 || column.fill;
    return scaled && !column.words.empty() ? "a column has either words or a scale" : "";
  });
}

std::vector<key> privacy_budget_keys() {
  return {
      make_key({"privacy.epsilon", set_by::plan, hold::all_hosts, scope::training},
               real<double>({0, 1e6}),
               "The privacy budget, for all runs that share a ledger. The run stops before it "
               "would be exceeded. 0 disables differential privacy.",
               [](auto& o) { return &o.privacy.epsilon; }),
      make_key({"privacy.delta", set_by::plan, hold::all_hosts, scope::training},
               real<double>({1e-12, 1, false, true}),
               "The delta of (epsilon, delta)-differential privacy. Keep it below 1 / the number "
               "of rows or members.",
               [](auto& o) { return &o.privacy.delta; }),
      make_key({"privacy.unit", set_by::plan, hold::all_hosts, scope::training},
               one_of<privacy_unit>({{"row", privacy_unit::row}, {"member", privacy_unit::member}}),
               "What is protected. `row`: each training example, by DP-SGD at every node. "
               "`member`: all data of a node, by noise that the root of a star adds.",
               [](auto& o) { return &o.privacy.unit; }),
      make_key({"privacy.ledger", set_by::file, hold::on_resume, scope::programs_too}, path(true),
               "The file that records what all runs on these data have spent. Default: the "
               "data's ledger in `~/.local/state/starling/ledgers`, and for a host also one beside "
               "its key file.",
               [](auto& o) { return &o.privacy.ledger; })};
}

std::vector<key> privacy_noise_keys() {
  return {
      make_key({"privacy.clip", set_by::plan, hold::all_hosts, scope::training},
               real<double>({1e-6, 1e6}),
               "The L2 norm to which each row's gradient is clipped; for `member`, each update in "
               "the first round.",
               [](auto& o) { return &o.privacy.clip; }),
      make_key({"privacy.clip_quantile", set_by::plan, hold::all_hosts, scope::training},
               real<double>({0, 1, false, true}),
               "For `member`: the clipping norm adapts to this quantile of the updates' norms. 0 "
               "keeps it fixed.",
               [](auto& o) { return &o.privacy.clip_quantile; }),
      make_key({"privacy.sample_rate", set_by::plan, hold::all_hosts, scope::training},
               real<double>({1e-9, 1}),
               "The probability that a row is in a step's batch (Poisson sampling). It replaces "
               "`strategy.batch`.",
               [](auto& o) { return &o.privacy.sample_rate; }),
      make_key({"privacy.rows", set_by::plan, hold::all_hosts, scope::training},
               whole<std::uint64_t>(0, 4'000'000'000),
               "The declared number of training rows of each node, which scales gradients and "
               "weighs updates. With 0, each node uses a noisy count, and is charged for it.",
               [](auto& o) { return &o.privacy.rows; }),
      make_key({"privacy.noise_multiplier", set_by::plan, hold::all_hosts, scope::training},
               real<double>({0, 1e6}),
               "The standard deviation of the noise, divided by `clip`. With 0, it is the smallest "
               "that keeps `rounds.max` rounds within the budget.",
               [](auto& o) { return &o.privacy.noise_multiplier; }),
      make_key({"privacy.shared_noise", set_by::plan, hold::all_hosts, scope::training}, flag(),
               "With secure aggregation, each member of a bucket adds only a part of the noise.",
               [](auto& o) { return &o.privacy.shared_noise; }),
      make_key({"privacy.danger_seeded_noise", set_by::file, hold::all_hosts, scope::training},
               flag(),
               "Derive the noise from `swarm.seed`, for reproducible simulations. The run is then "
               "not private, and its outputs say so.",
               [](auto& o) { return &o.privacy.danger_seeded_noise; })};
}

std::vector<key> privacy_data_keys() {
  return {
      make_key({"privacy.classes", set_by::plan, hold::all_hosts, scope::training},
               distinct_words(),
               "The labels; rows with others are left out. A table needs them. Default for "
               "pictures: the folders' names. For arrays: the numbers from 0, as many as the "
               "last of `model.layers`, or 10.",
               [](auto& o) { return &o.privacy.classes; }),
      make_key({"privacy.columns", set_by::plan, hold::all_hosts, scope::training},
               list(declared_column_value(), 0, 10'000),
               "The input columns of a table, and the target of a regression, with words and "
               "scales from public knowledge.",
               [](auto& o) { return &o.privacy.columns; }),
      make_key({"privacy.public_test_set", set_by::file, hold::all_hosts, scope::training}, flag(),
               "Declare that the test files are public. Their loss and accuracy may then leave "
               "the host, stop the run and filter updates.",
               [](auto& o) { return &o.privacy.public_test_set; })};
}

}  // namespace

std::vector<key> privacy_keys() {
  auto all = privacy_budget_keys();
  for (const auto& more : {privacy_noise_keys(), privacy_data_keys()}) {
    all.insert(all.end(), more.begin(), more.end());
  }
  return all;
}

void register_privacy(key_registry& into) {
  into.privacy = privacy_keys;
}

}  // namespace starling::deploy
