#pragma once

#include <atomic>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>

#include "actors/core/reports/run_event.hpp"
#include "actors/core/resources/memory_check.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/core/swarm/swarm_driver.hpp"
#include "actors/system/output_directory_driver.hpp"
#include "deploy/config/defaults.hpp"
#include "deploy/library/run_wishes.hpp"
#include "deploy/library/service/registry.hpp"
#include "deploy/library/state/checkpoint_news.hpp"
#include "deploy/library/state/checkpoint_store_driver.hpp"
#include "deploy/library/state/input_fingerprints.hpp"
#include "deploy/library/state/run_recorder_driver.hpp"
#include "deploy/report/figures/report_input.hpp"
#include "deploy/report/members/node_labels.hpp"
#include "messages/types/result.hpp"

namespace starling::actors {
struct host_settings;
}  // namespace starling::actors
namespace starling::optimizers {
class partial_model;
}

namespace starling::deploy {

class checkpoint_writer;

/// Throws: invalid_swarm where a value is none that a swarm file could have.
void check_bounds(const swarm_options& options);

/// `json`: a further output, or empty. Throws: invalid_swarm, with the flag or key of the output.
void reject_outputs_over_inputs(const swarm_options& options, const run_wishes& wishes,
                                const std::filesystem::path& json = {});

/// One run with all its files, from what can be known to fail before it begins to what it leaves
/// behind: `starling run`, `starling node` and `training::run` are this.
class whole_run {
 public:
  /// Throws: invalid_swarm, with the key that is to blame, or with the flag that `starling run` has
  /// for it, such as `--report`; runtime_error where hosts are to agree on their data and some do
  /// not come.
  whole_run(swarm_options options, actors::plug_ins own, run_wishes wishes);
  ~whole_run();
  whole_run(const whole_run&) = delete;
  whole_run& operator=(const whole_run&) = delete;

  [[nodiscard]] const actors::prepared& ready() const { return ready_; }
  /// With the defaults of the run: those of its checkpoint, if it continues one.
  [[nodiscard]] const swarm_options& options() const { return options_; }
  /// What `ready` was prepared from.
  [[nodiscard]] swarm_options options(const actors::plug_ins& own) const;
  [[nodiscard]] const actors::plug_ins& plug_ins() const { return own_; }

  /// What is known before it runs.
  [[nodiscard]] const report_input& described() const { return input_; }

  /// Before `run`: names the file that `write_json` will write, so that it expires with the others.
  void expect_json(std::filesystem::path file) { json_file_ = std::move(file); }

  /// Runs to the end, once, and returns all that is known of it. Throws: what a callback throws.
  const report_input& run(actors::run_settings settings);

  /// Writes down what members think of each other, where they are to remember it, and tells what is
  /// left to tell. Returns what went wrong, or nothing.
  std::string write_reputations();
  /// Returns the path of report.html, or of nothing where no report is wanted, or where a run
  /// without a round has left the earlier one as it was. Also fails for a
  /// `run_service::output_failure`.
  messages::result<std::filesystem::path, std::string> write_report() const;
  /// Writes the result as JSON, encrypted where the run's files are.
  messages::result<std::filesystem::path, std::string> write_json() const;
  /// After `run`: the other hosts had finished the run that this one continued. Its checkpoint has
  /// been set aside, so the next start joins their next run.
  [[nodiscard]] bool had_stale_checkpoint() const { return *is_stale_; }
  [[nodiscard]] bool encrypts() const { return key_ != nullptr; }

 private:
  void reject_other_settings();
  void check_combinations(const actors::plug_ins& own);

  void prepare_training(actors::plug_ins own);
  void prepare_program(actors::plug_ins own);
  void prepare_split(actors::plug_ins own);
  void prepare_search(actors::plug_ins own);
  /// Rejects what the way of running rules out, and warns of what has no effect.
  void review_training(actors::run_settings& settings);
  void announce_compliance();
  /// Returns the names that the checkpoint holds.
  data_names resume(actors::plug_ins& own);
  /// The rest of `resume`, once the checkpoint is known to fit.
  void continue_from(actors::checkpoint saved, const data_names& recorded, actors::plug_ins& own);
  /// After `resume`: takes the reader and schema of a starting model, or checks a new run's reader.
  void choose_reader(const actors::plug_ins& own);
  /// Reads tables as a checkpoint or a starting model has, unless `stored` is unspecified.
  void adopt_reader(reader_version stored);
  void check_and_record_names(const data_names& recorded);
  void describe(const actors::plug_ins& own);
  void describe_nodes(const actors::prepared& ready);
  /// Gives the run its id, and a host what it needs to agree with the others.
  void identify_run();
  void add_rejected_hosts(run_result& result);
  void keep_newer_checkpoint() const;
  /// Warns if the inputs differ from those of `saved`. Returns the difference if no round is left.
  [[nodiscard]] std::string compare_inputs(const actors::checkpoint& saved) const;
  /// With `checkpoint.automatic`: resumes from `checkpoint.path` if that run is unfinished.
  void find_own_checkpoint();
  /// Throws: invalid_swarm, if `checkpoint.path` holds an unfinished run of other settings.
  void reject_other_unfinished_run() const;
  /// Whether `--start-from` asks for a new run, because the unfinished one began untrained.
  [[nodiscard]] bool starts_over_from_model() const;
  /// Reads `wishes_.resume`, whose adjustable keys may differ.
  [[nodiscard]] messages::result<actors::checkpoint, std::string> read_resumed(data_names& recorded,
                                                                               swarm_use use);
  void set_stale_checkpoint_aside() const;
  void mark_finished(const run_result& result) const;
  void read_reputations();
  /// After this `input_` must not change: the audit log has the hashes of its files.
  void complete(run_result outcome, bool external);
  void add_files_beside_model();
  messages::result<std::filesystem::path, std::string> write_folder() const;
  void tell(run_news::kind what, const std::string& text, attribution why = {}) const {
    wishes_.tell(what, text, std::move(why));
  }
  /// These four do nothing without `run_wishes::on_event`.
  void emit(const run_event& event) const;
  void start_events();
  void emit_rounds(actors::run_settings& settings);
  void emit_ending(const run_result& result, run_cause diagnosed) const;
  void write_checkpoints(actors::run_settings& settings);
  void add_service(const registry::service& make) { services_.push_back(make(state_)); }

  bool is_new_with_current_defaults_;  ///< False for a plan, whose values never change.
  swarm_options options_;
  actors::plug_ins own_;
  run_wishes wishes_;
  run_key key_;
  std::filesystem::path json_file_;
  checkpoint_store checkpoints_;
  checkpoint_news news_;
  actors::output_directory folder_;
  actors::prepared ready_;
  std::shared_ptr<aggregation::reputation_books> books_;
  std::shared_ptr<const optimizers::partial_model> part_;  ///< Null where all of it is learned.
  node_labels labels_;
  report_input input_;
  bool began_ = false;
  actors::memory_guard memory_;
  recorder_options recording_;
  std::unique_ptr<run_recorder> recorder_;
  struct rejected_hosts;
  std::shared_ptr<rejected_hosts> rejected_;
  std::size_t warned_before_ = 0;
  input_fingerprints fingerprints_;
  std::shared_ptr<std::atomic<bool>> is_stale_ = std::make_shared<std::atomic<bool>>(false);
  std::string changes_;  ///< Of the settings since the run began, as lines.
  run_state state_{options_, wishes_, ready_, input_};
  std::vector<std::unique_ptr<run_service>> services_;
  std::shared_ptr<checkpoint_writer> writer_;  ///< Last, because its thread uses the others.
};

}  // namespace starling::deploy
