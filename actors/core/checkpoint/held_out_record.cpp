#include "actors/core/checkpoint/held_out_record.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <set>
#include <span>

#include "messages/text/hexadecimal.hpp"
#include "messages/types/blake3.hpp"
#include "messages/types/octets.hpp"

namespace starling::actors {

namespace {

constexpr const char* steps_note = "held-out steps";
constexpr std::size_t recorded_rows_max = 16'384;
constexpr std::size_t fingerprint_digits = 12;

template <class Values>
std::string short_fingerprint(const Values& values) {
  return messages::to_hex(messages::blake3(std::as_bytes(std::span(values))))
      .substr(0, fingerprint_digits);
}

/// Undoes the scaling, and rounds each number to a step that a checkpoint has fixed.
class row_fingerprints {
 public:
  /// `steps`: a letter for each input and the target; with another length, they are chosen here.
  row_fingerprints(const optimizers::data_split& data, std::string steps)
      : scaling_(data.scaling), target_(data.target), steps_(std::move(steps)) {
    const auto features = data.train->features;
    if (steps_.size() == features + 1) return;
    steps_.assign(features + 1, exact);
    for (std::size_t i = 0; i < scaling_.factor.size(); ++i)
      steps_[i] = step_for(scaling_.factor[i]);
    if (data.train->classes == 0) steps_.back() = step_for(target_.factor);
  }

  [[nodiscard]] const std::string& steps() const { return steps_; }

  /// Two for each row, since a number that stands in for missing ones changes with the data, and
  /// may also be a real value.
  [[nodiscard]] std::vector<std::string> of(const optimizers::dataset& set, std::size_t first,
                                            std::size_t count) const {
    std::vector<std::string> all;
    std::vector<double> row(set.features + 1);
    for (auto at = first; at < first + count; ++at) {
      for (std::size_t i = 0; i < set.features; ++i) row[i] = input(set.input(at)[i], i);
      row.back() = rounded(set.targets[at] / double{target_.factor} + target_.offset, set.features);
      all.push_back(short_fingerprint(row));
      for (std::size_t i = 0; i < scaling_.missing.size(); ++i) {
        if (row[i] == rounded(scaling_.missing[i], i))
          row[i] = std::numeric_limits<double>::infinity();
      }
      all.back() += short_fingerprint(row);
    }
    return all;
  }

 private:
  static constexpr char exact = '!';
  static constexpr char unit_step = 'P';

  /// About a thousandth of the column's spread.
  static char step_for(float factor) {
    return static_cast<char>(unit_step +
                             std::clamp(-std::ilogb(factor == 0 ? 1 : factor) - 10, -45, 45));
  }

  [[nodiscard]] double rounded(double value, std::size_t column) const {
    constexpr double off_round_numbers = 0.381966;
    if (steps_[column] == exact) return value;
    return std::floor(std::ldexp(value, unit_step - steps_[column]) + off_round_numbers);
  }

  [[nodiscard]] double input(float scaled, std::size_t i) const {
    const bool is_scaled = i < scaling_.factor.size() && scaling_.factor[i] != 0;
    return rounded(is_scaled ? scaled / double{scaling_.factor[i]} + scaling_.offset[i] : scaled,
                   i);
  }

  const optimizers::input_scaling& scaling_;
  optimizers::target_scaling target_;
  std::string steps_;
};

/// The fingerprint of all of them, and then those of the first rows.
std::string held_out_note(std::vector<std::string> rows) {
  std::ranges::sort(rows);
  std::string text;
  for (const auto& row : rows) text += row;
  return short_fingerprint(text) + text.substr(0, recorded_rows_max * 2 * fingerprint_digits);
}

std::string held_out_note_name(const optimizers::member_examples& site) {
  return "held-out rows " + site.name;
}

std::vector<optimizers::member_examples> sites_in(const optimizers::data_split& data) {
  if (!data.members.empty()) return data.members;
  return {{"", data.train->size(), data.test->size()}};
}

/// Where each of a site's rows belongs now.
struct row_places {
  std::vector<bool> train_is_held_out;
  std::vector<bool> test_is_held_out;
};

row_places find_recorded_rows(const std::string& note, const std::vector<std::string>& train,
                              const std::vector<std::string>& test) {
  std::multimap<std::string, std::size_t> recorded;  // to the number of the row
  for (auto at = fingerprint_digits; at < note.size(); at += fingerprint_digits)
    recorded.emplace(note.substr(at, fingerprint_digits), (at / fingerprint_digits - 1) / 2);
  std::set<std::size_t> taken;
  const auto take = [&](const std::string& row) {
    for (const auto at : {std::size_t{0}, fingerprint_digits}) {
      while (const auto match = recorded.extract(row.substr(at, fingerprint_digits))) {
        if (taken.insert(match.mapped()).second) return true;
      }
    }
    return false;
  };
  row_places found;
  std::ranges::transform(test, std::back_inserter(found.test_is_held_out), take);
  std::ranges::transform(train, std::back_inserter(found.train_is_held_out), take);
  return found;
}

void copy_rows(const optimizers::dataset& from, std::size_t first,
               const std::vector<bool>& is_held_out, optimizers::dataset& train,
               optimizers::dataset& test) {
  for (std::size_t i = 0; i < is_held_out.size(); ++i) {
    auto& to = is_held_out[i] ? test : train;
    const auto input = from.input(first + i);
    to.inputs.insert(to.inputs.end(), input.begin(), input.end());
    to.targets.push_back(from.targets[first + i]);
  }
}

std::shared_ptr<optimizers::dataset> without_rows(const optimizers::dataset& like) {
  auto empty = std::make_shared<optimizers::dataset>(like);
  empty->inputs.clear();
  empty->targets.clear();
  return empty;
}

/// Returns whether a row has moved. `has_test_file`: the test set may not be drawn at all.
bool restore_split(optimizers::data_split& data, const checkpoint& from, bool has_test_file) {
  const row_fingerprints fingerprints(data, from.note(steps_note));
  auto sites = sites_in(data);
  std::vector<row_places> places;
  std::size_t train_at = 0;
  std::size_t test_at = 0;
  bool moves = false;
  for (const auto& site : sites) {
    auto& place = places.emplace_back(
        row_places{std::vector(site.train, false), std::vector(site.test, true)});
    const auto note = from.note(held_out_note_name(site));
    const auto test = fingerprints.of(*data.test, test_at, site.test);
    if (!note.empty() && note != held_out_note(test)) {
      auto found =
          find_recorded_rows(note, fingerprints.of(*data.train, train_at, site.train), test);
      if (!has_test_file || found.train_is_held_out != place.train_is_held_out) {
        place = std::move(found);
        moves = true;
      }
    }
    train_at += site.train;
    test_at += site.test;
  }
  if (!moves) return false;
  const auto train = without_rows(*data.train);
  const auto test = without_rows(*data.test);
  train_at = test_at = 0;
  for (std::size_t i = 0; i < sites.size(); ++i) {
    const auto before = std::pair(train->size(), test->size());
    copy_rows(*data.train, train_at, places[i].train_is_held_out, *train, *test);
    copy_rows(*data.test, test_at, places[i].test_is_held_out, *train, *test);
    train_at += std::exchange(sites[i].train, train->size() - before.first);
    test_at += std::exchange(sites[i].test, test->size() - before.second);
  }
  if (!data.members.empty()) data.members = std::move(sites);
  data.train = train;
  data.test = test;
  return true;
}

bool has_other_rows(const checkpoint& from, const optimizers::dataset& train) {
  const auto labels = from.note("labels");
  return !labels.empty() && !labels.starts_with(short_fingerprint(train.targets));
}

}  // namespace

void keep_held_out_rows(plan& run, optimizers::data_split& data, const checkpoint* from) {
  const auto& o = run.options;
  // These hold out a row by its content alone.
  const bool is_by_content =
      data.schema || o.privacy.enabled() || (data.is_split_by_hash && !o.held_out.is_stored_run);
  if (!data.test || is_by_content || (!o.checkpoint.enabled() && from == nullptr)) return;
  const bool has_test_file =
      std::holds_alternative<dataset::idx>(o.data) || std::holds_alternative<dataset::npz>(o.data);
  if (from != nullptr && from->notes.contains(steps_note)) {
    if (restore_split(data, *from, has_test_file)) {
      run.warn(run_cause::data_changed, "the data have changed since an earlier start: only the " +
                                            std::to_string(data.test->size()) +
                                            " rows that were held out then are held out now");
    }
  } else if (from != nullptr && !has_test_file && has_other_rows(*from, *data.train)) {
    data.test = without_rows(*data.test);
    for (auto& site : data.members) site.test = 0;
    run.warn(
        run_cause::data_changed,
        "the data have changed, and a checkpoint of an earlier release does not say which rows "
        "it was trained on: no row is held out");
  }
  const row_fingerprints fingerprints(data, from != nullptr ? from->note(steps_note) : "");
  run.checkpoint_notes[steps_note] = fingerprints.steps();
  std::size_t first = 0;
  for (const auto& site : sites_in(data)) {
    if (site.train + site.test > 0)
      run.checkpoint_notes[held_out_note_name(site)] =
          held_out_note(fingerprints.of(*data.test, first, site.test));
    first += site.test;
  }
}

}  // namespace starling::actors
