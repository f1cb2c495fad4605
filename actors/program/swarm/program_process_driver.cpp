#include "actors/program/swarm/program_process_driver.hpp"

#include <prometheus/collectable.h>
#include <prometheus/metric_family.h>

#include <atomic>
#include <map>
#include <mutex>
#include <utility>

#include "actors/core/reports/program_outcome.hpp"
#include "actors/program/swarm/empty_sites.hpp"
#include "actors/program/swarm/event_lines_driver.hpp"
#include "actors/program/swarm/part_installer_driver.hpp"
#include "messages/security/stream/fresh_key_driver.hpp"
#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/programs/graph/passport.hpp"

namespace starling::programs {

namespace {

using messages::node_id;

/// The members of one process: their parts before the run, their files, and what they leave.
class program_process final : public actors::program_run,
                              public member_host,
                              public prometheus::Collectable,
                              public std::enable_shared_from_this<program_process> {
 public:
  program_process(const actors::plan& run, const actors::plug_ins& own, process_context context)
      : installer_(run, own, std::move(context)),
        home_(run.home),
        left_(run.options.hosts.list.size()),
        written_(run.rounds_before()),
        totals_(installer_.sites().size() + 1),
        self_(installer_.context().self),
        // A federation's plans fix their defaults, and its sites sign their spending themselves.
        signs_spending_(run.options.defaults.set == default_set::current) {
    auto terms = terms_of(run, installer_.sites());
    terms.program = installer_.hash();
    terms_ = std::make_shared<const run_terms>(std::move(terms));
    if (own.program) on_emit_ = own.program->on_emit;
    events_ = own.program && own.program->events ? own.program->events : events_from_lines(0);
    outcome_ = {.hash = messages::to_hex(terms_->program.bytes()),
                .sites = terms_->sites,
                .has_centre = run.lives_here(centre_member()),
                .masked = terms_->masked,
                .noise = terms_->noise};
    for (std::uint32_t i = 0; i <= centre_member().value; ++i) {
      if (run.lives_here({i})) prepare_member(run, {i});
    }
    if (!installer_.file().empty()) keep_file();
    find_signers(run.options);
    open_log(run);
  }

  [[nodiscard]] const std::string& hash() const { return outcome_.hash; }

  std::unique_ptr<actors::program_member> make_member(node_id id,
                                                      std::shared_ptr<const actors::plan> shared,
                                                      std::size_t incarnation) override {
    const std::scoped_lock lock(mutex_);
    if (incarnation == 0 && !presence_) presence_ = shared->presence;
    auto state = std::exchange(waiting_[id], {.restarted = true});
    return std::make_unique<part_member>(id, terms_, shared_from_this(), std::move(state));
  }
  void host_left(std::size_t host) override { left_[host] = true; }
  void checkpoint_done(messages::round_number round) override { written_ = round.value; }
  actors::spending_account* signing_account() override {
    return signs_spending_ ? &installer_.account() : nullptr;
  }

  void complete(run_result& result) const override {
    const std::scoped_lock lock(mutex_);
    auto outcome = outcome_;
    for (const auto& entry : waiting_) {
      const auto site = entry.first;
      if (site == centre_member()) continue;
      outcome.sites_here.push_back(
          {place_of(site), totals_[site.value].numbers_sent, outputs_of(site)});
    }
    outcome.outputs = outputs_of(centre_member());
    if (finished_) store_empty_sites(empty_sites_, outcome.outputs);
    for (const auto& site : installer_.sites()) {
      auto& factors = outcome.factors[site.name];
      for (const auto& column : site.table.columns) factors[column.name] = column.factor;
    }
    result.program = std::make_shared<const program_outcome>(std::move(outcome));
    if (!finished_ && !stop_reason_.empty()) result.detail = stop_reason_;
    if (!finished_) result.failure = stop_cause_;
    if (finished_) {
      result.stopped_by = stop_reason::rounds_done;
      result.detail.clear();
    } else if (!stop_reason_.empty() || result.succeeded()) {
      result.stopped_by = stop_reason::program_stopped;
    }
  }

  place where(node_id member) const override {
    if (!home_ || home_->lives_here(member)) return place::here;
    const auto host = home_->host_of(member);
    if (left_[host]) return place::left;
    return presence_->gone(host) ? place::gone : place::connected;
  }
  messages::stream_key fresh_entropy() override { return messages::fresh_stream_key(); }
  const std::string& file() const override { return installer_.file(); }

  /// Only a host without the centre receives the file, so this is its only member.
  messages::result<part, stop_cause> install_received(std::string file) override {
    if (auto problem = installer_.receive(std::move(file))) return messages::failure{*problem};
    auto installed = installer_.install_part(waiting_.begin()->first);
    if (!installed) return messages::failure{installed.error().cause};
    keep_file();
    return *std::move(installed);
  }
  reader_version table_reader() const override { return installer_.reader(); }
  std::optional<stop_cause> accept_reader(reader_version common) override {
    const std::scoped_lock lock(mutex_);
    outcome_.reader = common;
    const auto column =
        common == reader_version::unspecified ? installer_.column_without_reader() : std::nullopt;
    if (!column) return std::nullopt;
    const auto why = [](const std::string& where) {
      return "another host has a different table reader or reports none, and the readers differ "
             "in " +
             where +
             "; give all hosts the same data.reader, and upgrade any of a release before 0.5.0";
    };
    return stop_cause{why(optimizers::column_or_table(*column)), why("its table"),
                      optimizers::unknown_reader_cause()};
  }
  void count_empty_sites(const empty_sites& counts) override {
    const std::scoped_lock lock(mutex_);
    empty_sites_ = counts;
  }
  std::string use_approval() override {
    const std::scoped_lock lock(mutex_);
    return installer_.use_approval();
  }
  bool logs() const override { return log_.has_value(); }
  std::string log(const std::string& entry) override { return log_->append(entry); }
  const messages::identity& signer() const override { return *self_; }
  std::vector<messages::peer_id> signers() const override { return signers_; }
  bool is_written(std::uint64_t round) const override { return !home_ || written_ >= round; }

  void emitted(node_id member, const named_value& value) override {
    if (on_emit_) return on_emit_(place_of(member), value);
    constexpr std::size_t shown_max = 8;
    const auto numbers = values_of(value.numbers);
    auto text = place_of(member) + " emits " + value.name;
    for (std::size_t i = 0; i < std::min(numbers.size(), shown_max); ++i) {
      text.append(" ") += std::to_string(numbers[i]);
    }
    installer_.context().on_remark(text + (numbers.size() > shown_max ? " ..." : ""), {});
  }
  void withdrawn(node_id member, const std::string& text) override {
    installer_.context().on_remark(place_of(member) + ": " + text, {});
  }
  event_source events() override { return events_; }

  void part_finished(node_id member, const part& done) override {
    const std::scoped_lock lock(mutex_);
    outputs_[member] = done.outputs();
  }
  void run_finished() override {
    const std::scoped_lock lock(mutex_);
    finished_ = true;
  }
  void run_stopped(const std::string& reason, const attribution& why) override {
    const std::scoped_lock lock(mutex_);
    if (!stop_reason_.empty()) return;
    stop_reason_ = reason;
    stop_cause_ = why;
  }
  member_totals& totals(node_id member) override { return totals_[member.value]; }

  std::vector<prometheus::MetricFamily> Collect() const override {
    return {
        counter("starling_program_numbers_sent_total", "Numbers that a part has sent.",
                &member_totals::numbers_sent),
        counter("starling_program_values_rejected_total",
                "Values that a part has received and rejected.", &member_totals::values_rejected),
        counter("starling_program_packets_resent_total",
                "Packets sent again for lack of an acknowledgement.",
                &member_totals::packets_resent)};
  }

 private:
  [[nodiscard]] node_id centre_member() const {
    return {static_cast<std::uint32_t>(terms_->sites.size())};
  }
  [[nodiscard]] std::string place_of(node_id member) const {
    return member == centre_member() ? centre : terms_->sites[member.value];
  }
  [[nodiscard]] std::map<std::string, tensor> outputs_of(node_id member) const {
    const auto found = outputs_.find(member);
    return finished_ && found != outputs_.end() ? found->second : std::map<std::string, tensor>();
  }

  void prepare_member(const actors::plan& run, node_id member) {
    auto& state = waiting_[member];
    if (run.resumed) {
      const auto& states = run.resumed->states;
      auto saved =
          states.size() == totals_.size() ? decode_saved_part(states[member.value]) : std::nullopt;
      if (!saved || saved->program != terms_->program) {
        throw invalid_swarm("--resume",
                            "it belongs to another program, host or version of Starling");
      }
      state.saved = *std::move(saved);
    }
    if (installer_.file().empty()) return;
    auto installed = installer_.install_part(member);
    if (!installed) {
      const auto& error = installed.error();
      throw invalid_swarm(error.key, place_of(member) + ": " + error.cause.local, error.cause.why);
    }
    state.installed.emplace(*std::move(installed));
  }

  void keep_file() {
    auto read = std::make_shared<const program_file>(read_program(installer_.file()));

    const std::scoped_lock lock(mutex_);
    outcome_.file = std::move(read);
  }

  void find_signers(const swarm_options& options) {
    if (!home_) {
      self_ = std::make_shared<const messages::identity>(
          messages::signing_seed(fresh_entropy().bytes()),
          messages::agreement_seed(fresh_entropy().bytes()));
      signers_.assign(terms_->sites.size(), self_->id());
      return;
    }
    for (std::uint32_t site = 0; site < centre_member().value; ++site) {
      const auto& peer = options.hosts.list[home_->host_of({site})].peer;
      signers_.push_back(
          messages::octets_from_hex<messages::peer_id>(peer).value_or(messages::peer_id{}));
    }
  }

  void open_log(const actors::plan& run) {
    auto path = run.options.program.log;
    if (const auto& folder = installer_.folder(); folder && path.empty()) {
      std::error_code reported_below;
      std::filesystem::create_directories(folder->path(), reported_below);
      path = folder->path() / "sent.jsonl";
    }
    if (path.empty() || run.nodes_here() == 0) return;
    auto opened = sent_log::open(path);
    if (!opened) throw invalid_swarm("program.log", opened.error());
    opened->encrypt_with(installer_.context().cipher);
    log_.emplace(*std::move(opened));
  }

  [[nodiscard]] prometheus::MetricFamily counter(
      const char* name, const char* help, std::atomic<std::uint64_t> member_totals::* total) const {
    prometheus::MetricFamily family{name, help, prometheus::MetricType::Counter, {}};
    for (const auto& entry : waiting_) {
      auto& metric = family.metric.emplace_back();
      metric.label.push_back({"place", place_of(entry.first)});
      metric.counter.value = static_cast<double>((totals_[entry.first.value].*total).load());
    }
    return family;
  }

  process_installer installer_;
  std::shared_ptr<const actors::residence> home_;
  std::shared_ptr<const actors::host_presence> presence_;  ///< Set before any member runs.
  std::vector<std::atomic<bool>> left_;                    ///< By host.
  std::atomic<std::uint64_t> written_;
  std::vector<member_totals> totals_;
  std::shared_ptr<const messages::identity> self_;
  bool signs_spending_;
  std::vector<messages::peer_id> signers_;
  std::shared_ptr<const run_terms> terms_;
  std::optional<sent_log> log_;
  event_source events_;
  std::function<void(const std::string&, const named_value&)> on_emit_;

  mutable std::mutex mutex_;
  /// The keys are the members of this process, and never change.
  std::map<node_id, part_member::start_state> waiting_;
  std::map<node_id, std::map<std::string, tensor>> outputs_;
  program_outcome outcome_;
  empty_sites empty_sites_;
  bool finished_ = false;
  std::string stop_reason_;
  attribution stop_cause_;
};

}  // namespace

std::shared_ptr<prometheus::Collectable> install_in_process(actors::plan& run,
                                                            const actors::plug_ins& own,
                                                            process_context context) {
  auto process = std::make_shared<program_process>(run, own, std::move(context));
  run.options.program.hash = process->hash();
  run.program = process;
  return process;
}

}  // namespace starling::programs
