#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/checkpoint/root_state.hpp"
#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/plan/plan.hpp"
#include "actors/core/reports/member_report.hpp"
#include "actors/core/reports/run_result.hpp"
#include "actors/network/agreement/figure_totals.hpp"
#include "actors/network/agreement/record_choice.hpp"
#include "actors/network/agreement/removed_sites.hpp"
#include "actors/network/agreement/usage_tally.hpp"

namespace starling::actors {

/// A report's `number` is twice the rounds in which its host has rested behind masks, plus 1 if its
/// privacy budget is spent.
inline bool has_spent_budget(const agreement_message& report) {
  return report.number % 2 == 1;
}

/// What this host knows of all hosts, itself included, and the messages that keep them informed.
class host_table {
 public:
  struct entry {
    bool connected = false;
    bool spoke = false;
    bool withdrawn = false;
    bool stopped = false;   ///< It has said goodbye, and expects to be back.
    bool overdue = false;   ///< It has missed a deadline, and is not waited for until it reports.
    bool expected = false;  ///< It was there to the end, so it is awaited without a connection.
    std::uint64_t rounds_max = 0;
    std::uint64_t rounds = 0;  ///< In which its updates were accepted here, or below this root.
    std::uint64_t last_round = 0;
    double epsilon = 0;  ///< Its forecast, until it reports or withdraws.
    std::string history{};
    std::optional<agreement_message> report{};
    std::optional<agreement_message> signature{};
    std::optional<agreement_message> figures{};
    std::uint64_t chunks = 0;                            ///< Its latest progress.
    std::optional<agreement_message> short_signature{};  ///< Until this host has the same record.
    bool is_stopping = false;  ///< It has announced its stop, and has not left yet.
    std::string data_mark{};   ///< The first `agreement_message::own_data` of this run.
  };

  explicit host_table(std::shared_ptr<const plan> shared);

  /// Returns the event's message, if it has a valid one.
  std::optional<agreement_message> hear(const host_event& event);
  void count_senders(const member_report& report);

  /// Tells the others of the updates that were used, a few times a second.
  void share_usage(messages::time_point now);
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;
  /// Replaces the counts of `sites` by those that the reports show, unless the model is split.
  void count_usage(std::vector<site_record>& sites, std::uint64_t rounds) const;
  [[nodiscard]] bool counts_usage() const { return !plan_->split && plan_->presence->may_heal; }
  /// Whether a privacy budget has ended any site's training, in a run of so many rounds.
  [[nodiscard]] bool has_budget_ended(std::uint64_t rounds) const;
  /// Whether the run began with other data here than this process has.
  [[nodiscard]] bool has_other_data() const { return has_other_data_; }
  [[nodiscard]] const removed_sites& removed() const { return removed_; }
  /// With secure aggregation, which hides the figures of single hosts; else null.
  [[nodiscard]] const figure_totals* totals() const { return totals_ ? &*totals_ : nullptr; }
  /// Makes this host's `evaluation` or `figures` fit to leave it.
  void protect_figures(agreement_message& message, const std::vector<bool>& present);
  /// To one host, or to all. A report, signature or withdrawal is also this host's own entry.
  void send(agreement_message message, std::optional<std::size_t> to = std::nullopt);
  std::vector<host_message> take_messages() { return std::exchange(outbox_, {}); }

  [[nodiscard]] std::size_t size() const { return entries_.size(); }
  const entry& operator[](std::size_t host) const { return entries_[host]; }
  void give_up_on(std::size_t host) { entries_[host].overdue = true; }
  void expect(std::size_t host, bool expected) { entries_[host].expected = expected; }
  [[nodiscard]] std::size_t weight(std::size_t host) const;
  /// Whether another host takes part, and this one has a connection to it or to its gateway.
  [[nodiscard]] bool is_reachable(std::size_t host) const;
  /// The same, or it is expected back, or some report says that it is there.
  [[nodiscard]] bool is_awaited(std::size_t host) const;
  [[nodiscard]] std::vector<host_statement> statements(
      std::optional<agreement_message> entry::* which) const;

  /// The result as this host alone sees it, with its privacy history.
  [[nodiscard]] agreement_message own_report(const run_result& result) const;
  /// The largest epsilon of any host after so many rounds, with its history.
  [[nodiscard]] std::pair<double, std::string> largest_privacy(std::uint64_t rounds) const;
  [[nodiscard]] std::string run_id() const;
  /// Adds what a resumed run needs to `checkpoint::notes`.
  void save_into(std::map<std::string, std::string>& notes) const;

  /// Takes the counts of rounds from what `save_into` has written, where these are newer.
  void load(const std::map<std::string, std::string>& notes);
  /// Adds the notes, and sends it to the backup roots.
  void replicate(root_state state);

 private:
  void count_round(std::size_t host, std::uint64_t round);
  void count_below(std::size_t host, const agreement_message& message);
  void answer_newcomer();
  void send_usage();
  void hear_hello(std::size_t host, const agreement_message& hello);
  /// Gives a short message its sites. False: it must wait for this host's own record.
  bool expand(std::size_t host, agreement_message& message);
  void match_signatures();
  void count_usage_of(const member_report& report);
  void note(std::size_t host, const agreement_message& message);
  void introduce(std::optional<std::size_t> to);
  void post(agreement_message message, std::optional<std::size_t> to);
  void add_privacy(const privacy_summary& spent, agreement_message& into) const;

  std::shared_ptr<const plan> plan_;
  std::size_t here_;
  std::vector<entry> entries_;
  std::string nonce_;
  bool owes_hello_ = false;
  bool established_ = false;
  std::vector<host_message> outbox_;
  usage_tally usage_;
  /// Masks hide from others whether an update is trained. The rounds in which some node here has
  /// sent an untrained one, and a trained one.
  round_set rested_;
  round_set trained_;
  removed_sites removed_;
  std::optional<figure_totals> totals_;
  std::uint64_t recoveries_told_ = 0;  ///< `privacy_account::recoveries` at the last forecast.
  messages::time_point share_usage_at_{};
  std::string data_mark_;
  bool has_other_data_ = false;
  bool has_flooded_hello_ = false;
  bool has_taken_quorum_ = false;  ///< That rule has changed the run id.
  std::uint64_t sent_whole_ = 0;  ///< The last attempt whose signature has gone out with its sites.
};

}  // namespace starling::actors
