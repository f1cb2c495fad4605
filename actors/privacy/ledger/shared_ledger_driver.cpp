#include "actors/privacy/ledger/shared_ledger_driver.hpp"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <system_error>
#include <utility>

#include "actors/privacy/ledger/known_data_driver.hpp"
#include "actors/system/file_lock_driver.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/privacy/ledger/ledger_text.hpp"

namespace starling::actors {

namespace {

using optimizers::composed_steps;
using optimizers::gaussian_steps;
using optimizers::ledger_error;
using optimizers::steps_beyond;

constexpr std::size_t division_bytes_max = 16 << 20;

/// The steps of each host of a division, locked for as long as the object lives. A file that is
/// lost or damaged puts no host behind, so each is then charged the whole total.
class locked_division {
 public:
  /// Without a share it has no hosts and no file.
  locked_division(const std::filesystem::path& ledger, const std::optional<ledger_share>& share) {
    if (!share) return;
    std::error_code reported_below;
    const auto real = weakly_canonical(ledger, reported_below);
    const std::filesystem::path folder = (reported_below ? ledger : real).string() + ".hosts";
    create_directory(folder, reported_below);
    file_ = folder / share->division;
    names_ = share->names;
    if (auto lock = file_lock::take(folder / ".lock", {.waits = true, .creates_with = 0600})) {
      lock_.emplace(*std::move(lock));
    } else {
      problem_ = lock.error().text;
    }
    read_hosts();
  }

  /// Why it cannot be changed; otherwise empty.
  [[nodiscard]] const std::string& problem() const { return problem_; }
  /// The steps by which this host is behind the one that took most.
  [[nodiscard]] std::vector<gaussian_steps> lag() const { return steps_beyond(most_, own_); }

  /// Stores further steps of this host. Returns why it could not; otherwise empty.
  [[nodiscard]] std::string add(const std::vector<gaussian_steps>& steps) {
    if (names_.empty()) return {};
    const auto text = optimizers::ledger_to_text({{}, {}, composed_steps(own_, steps)});
    for (const auto& name : names_) hosts_[name] = text;
    return pending_file(file_).replace_with(nlohmann::json(hosts_).dump());
  }

 private:
  void read_hosts() {
    const auto text = optimizers::read_part(file_, 0, division_bytes_max);
    const auto stored = nlohmann::json::parse(text ? *text : "", nullptr, false);
    if (!stored.is_object()) return;
    for (const auto& host : stored.items()) {
      const auto* steps = host.value().get_ptr<const std::string*>();
      const auto ledger = optimizers::ledger_from_text(steps != nullptr ? *steps : "");
      if (steps == nullptr || !ledger) {
        hosts_.clear();
        most_ = own_ = {};
        return;
      }
      hosts_[host.key()] = *steps;
      most_ = composed_steps(most_, steps_beyond(ledger->entries, most_));
      if (std::ranges::contains(names_, host.key()))
        own_ = composed_steps(own_, steps_beyond(ledger->entries, own_));
    }
  }

  std::filesystem::path file_;
  std::vector<std::string> names_;
  std::optional<file_lock> lock_;
  std::string problem_;
  std::map<std::string, std::string> hosts_;  ///< Ledgers as text, by name.
  std::vector<gaussian_steps> most_;
  std::vector<gaussian_steps> own_;
};

messages::failure<ledger_error> unwritable_division(std::string why) {
  return {{ledger_error::kind::storage, std::move(why)}};
}

/// Adds steps on which a decision has been made. Returns `after` unless that fails.
ledger_file::outcome record_past(ledger_file& file, const std::vector<gaussian_steps>& all,
                                 const optimizers::ledger_charge& like,
                                 ledger_file::outcome after) {
  for (const auto& steps : all) {
    if (auto charged = file.charge({steps, like.budget, like.unit, true}); !charged) return charged;
  }
  return after;
}

}  // namespace

shared_ledger::shared_ledger(const std::filesystem::path& path, std::optional<ledger_share> share)
    : file_(path), share_(std::move(share)) {
  for (auto& table : ledgers_of_tables(path)) tables_.emplace_back(std::move(table));
}

shared_ledger::outcome shared_ledger::with_tables(optimizers::privacy_ledger ledger) const {
  for (const auto& table : tables_) {
    auto own = table.read();
    if (!own) return own;
    if (own->limit && (!ledger.limit || own->limit->epsilon < ledger.limit->epsilon))
      ledger.limit = own->limit;
    auto both = with_known_steps(std::move(ledger), *own);
    if (!both) return both;
    ledger = *std::move(both);
  }
  return ledger;
}

shared_ledger::outcome shared_ledger::read() const {
  const locked_division division(path(), share_);
  auto total = file_.read();
  if (!total) return total;
  total->entries = steps_beyond(total->entries, division.lag());
  return with_tables(*std::move(total));
}

/// The total is written before the host's steps, so a crash can only charge too much.
shared_ledger::outcome shared_ledger::charge(const optimizers::ledger_charge& charge,
                                             const optimizers::privacy_ledger& known) {
  locked_division division(path(), share_);
  if (!division.problem().empty()) return unwritable_division(division.problem());
  auto total = file_.read();
  if (!total) return total;
  auto own = *total;
  own.entries = steps_beyond(total->entries, division.lag());
  auto before = with_tables(own);
  if (before) before = with_known_steps(*std::move(before), known);
  if (!before) return before;
  auto after = guard_.charge(*before, charge);
  if (!after) {
    return messages::failure{
        ledger_error{after.error().cause, path().string() + ": " + after.error().message}};
  }
  const auto added = steps_beyond(after->entries, own.entries);
  if (division.lag().empty()) {
    // It decides again under its lock, since another run may have charged it meanwhile.
    auto limited = charge;
    limited.budget = before->limit.value_or(charge.budget);
    after = file_.charge(limited, *before);
  } else {
    after = record_past(file_, steps_beyond(after->entries, total->entries), charge, after);
  }
  if (!after) return after;
  if (auto problem = division.add(added); !problem.empty())
    return unwritable_division(std::move(problem));
  for (auto& table : tables_) after = record_past(table, {charge.steps}, charge, after);
  return after;
}

}  // namespace starling::actors
