#include "actors/privacy/run_series_driver.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <system_error>

#include "actors/privacy/default_ledger_driver.hpp"
#include "actors/privacy/ledger/ledger_file_driver.hpp"
#include "actors/privacy/privacy_account_driver.hpp"
#include "messages/text/number_format.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"
#include "optimizers/privacy/ledger/ledger_text.hpp"

namespace starling::actors {

namespace {

constexpr const char* series_variable = "STARLING_SWEEP_LEDGERS";

/// All links to a ledger give the same path.
std::filesystem::path ledger_behind(const std::filesystem::path& ledger) {
  std::error_code unknown;
  const auto file = weakly_canonical(absolute(ledger, unknown), unknown);
  return unknown ? ledger : file;
}

class series_ledger_store final : public ledger_store {
 public:
  series_ledger_store(const std::filesystem::path& path, optimizers::privacy_ledger before)
      : of_run_(std::move(before)), file_(path) {}

  [[nodiscard]] outcome read() const override { return of_run_.read(); }
  [[nodiscard]] std::string location() const override { return file_.path().string(); }

  outcome charge(const optimizers::ledger_charge& charge) override {
    auto all = file_.read();
    if (!all) return all;
    auto judged = of_run_.charge(charge);
    if (!judged) return judged;
    auto recorded = charge;
    recorded.is_past = charge.is_past || !all->limit;  // its owner may set one at any time
    all = file_.charge(recorded);
    return all ? judged : all;
  }

 private:
  memory_ledger of_run_;  ///< What was spent before the series, and by this run.
  shared_ledger file_;
};

optimizers::privacy_ledger readable_ledger(ledger_store::outcome ledger) {
  if (!ledger) throw invalid_swarm("privacy.ledger", ledger.error().message);
  return *std::move(ledger);
}

/// The steps of a run that starts from `before`.
std::vector<optimizers::gaussian_steps> steps_of_planned_run(
    const swarm_options& options, const optimizers::privacy_ledger& before) try {
  privacy_account account(options, std::make_shared<memory_ledger>(before), 0,
                          {.rounds_per_node = busiest_node_rounds(options, nullptr)});
  const auto after = optimizers::ledger_from_text(account.forecast().history);
  if (!after) return {};
  return optimizers::steps_beyond(after->entries, before.entries);
} catch (const invalid_swarm&) {
  return {};  // the run will be rejected, and says why
}

}  // namespace

std::filesystem::path run_series::default_ledger_of(const swarm_options& options) {
  const plug_ins none;
  const auto data = identity_of_data(options, none);
  if (!data) return {};
  const auto opened = open_default_ledger(options, {.data = data});
  if (!opened) throw invalid_swarm("privacy.ledger", opened.error());
  return opened->store->location();
}

std::filesystem::path run_series::add(const swarm_options& options) {
  const auto& privacy = options.privacy;
  const bool is_named = !privacy.ledger.empty();
  std::filesystem::path ledger;
  if (privacy.enabled() && !privacy.danger_seeded_noise)
    ledger = is_named ? privacy.ledger : default_ledger_of(options);
  if (ledger.empty()) {
    ++unrecorded_;
    return {};
  }
  if (recorded_++ == 0) delta_ = privacy.delta;
  const auto file = ledger_behind(ledger);
  if (!accounts_.contains(file)) {
    const auto now = readable_ledger(shared_ledger(ledger).read());
    auto before = now;
    if (!is_named && !now.limit) {
      ledger_file copy(folder_ / file.filename());
      std::error_code unknown;
      before = readable_ledger(exists(copy.path(), unknown) ? copy.read() : copy.take_over(now));
    }
    accounts_[file] = {std::move(before), now};
  }
  auto& [before, planned] = accounts_[file];
  const auto steps = steps_of_planned_run(options, is_named || planned.limit ? planned : before);
  planned.entries = optimizers::composed_steps(planned.entries, steps);
  if (!steps.empty() && privacy.protects_members()) planned.unit = optimizers::ledger_unit::member;
  return is_named ? std::filesystem::path() : ledger;
}

void run_series::pass_to_children() const {
  if (!accounts_.empty()) ::setenv(series_variable, folder_.c_str(), 1);
}

std::optional<double> run_series::planned_epsilon() const {
  std::optional<double> largest;
  for (const auto& one : accounts_) {
    const double epsilon = optimizers::epsilon_spent(one.second.planned.entries, delta_);
    largest = std::max(largest.value_or(0), epsilon);
  }
  return largest;
}

std::optional<double> run_series::spent_epsilon() const {
  std::optional<double> largest;
  for (const auto& one : accounts_) {
    const auto ledger = ledger_file(one.first).read();
    if (!ledger) return std::nullopt;
    largest = std::max(largest.value_or(0), optimizers::epsilon_spent(ledger->entries, delta_));
  }
  return largest;
}

std::string run_series::statement() const {
  const auto epsilon = planned_epsilon();
  if (!epsilon) return {};
  return "privacy: after " + messages::grouped(recorded_) +
         (recorded_ == 1 ? " private run" : " private runs") +
         ", these data will have spent epsilon " +
         messages::fixed(std::ceil(*epsilon * 100) / 100, 2) + " at delta " +
         optimizers::exact_text(delta_) + ", earlier runs included" +
         (accounts_.size() == 1 ? "; ledger " + accounts_.begin()->first.string() : "");
}

std::filesystem::path series_folder_of_process() {
  const char* folder = std::getenv(series_variable);
  return folder == nullptr ? "" : folder;
}

std::shared_ptr<ledger_store> open_series_store(const std::filesystem::path& ledger,
                                                const std::filesystem::path& folder) {
  const auto copy = folder / ledger_behind(ledger).filename();
  if (std::error_code unknown; folder.empty() || !exists(copy, unknown))
    return open_shared_store(ledger);
  auto before = ledger_file(copy).read();
  if (!before) return open_shared_store(ledger);
  return std::make_shared<series_ledger_store>(ledger, *std::move(before));
}

}  // namespace starling::actors
