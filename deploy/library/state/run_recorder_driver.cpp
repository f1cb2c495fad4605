#include "deploy/library/state/run_recorder_driver.hpp"

#include <algorithm>
#include <cstdlib>
#include <system_error>
#include <utility>
#include <vector>

#include <unistd.h>

#include "actors/audit/audit_log_driver.hpp"
#include "actors/audit/encryption/sealed_records.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/task/learning.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "deploy/config/key.hpp"
#include "deploy/config/retired_keys.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/earlier/earlier_run_driver.hpp"
#include "deploy/library/state/compliance_driver.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/library/state/unfinished_folder_driver.hpp"
#include "deploy/report/run_directory.hpp"
#include "deploy/report/run_json.hpp"
#include "messages/text/base64.hpp"
#include "messages/types/blake3.hpp"
#include "messages/types/content_hash.hpp"
#include "optimizers/core/data/load.hpp"

namespace starling::deploy {

namespace {

/// The sections that say nothing of a run, for the program has brought something else along.
std::vector<std::string> replaced(const actors::plug_ins& own, const swarm_options& options) {
  std::vector<std::string> all;
  const auto add = [&](const char* section, bool there) {
    if (there && !options.own.contains(section)) all.emplace_back(section);
  };
  const bool strategies = static_cast<bool>(own.strategies);
  add("topology", own.graph != nullptr);
  add("objective", own.objective != nullptr);
  add("environment",
      own.environment && std::holds_alternative<environment::none>(options.environment));
  add("model", own.learned || own.make_learned || strategies);
  add("strategy", own.learner || own.population || strategies);
  add("data", own.data.has_value() || strategies);
  add("server", own.server != nullptr);
  add("aggregation", static_cast<bool>(own.rules));
  return all;
}

/// Empty where the report cannot be read, or is of a release without run ids.
std::string run_id_in(const std::filesystem::path& folder) {
  const auto text = read_whole(folder / "run.json");
  if (!text) return {};
  const auto earlier = from_json(*text);
  return earlier ? earlier->run_id : "";
}

/// The salt is a signature that is never stored, so only the owner of the key can test a guess.
std::string data_commitment(const optimizers::dataset& examples, const messages::signing_pair& key,
                            const std::string& origin) {
  const auto salt = key.sign(messages::text_bytes("starling/data-salt/1 " + origin));
  messages::content_hash hash;
  hash.add(salt.bytes());
  hash.add(messages::blake3(std::as_bytes(std::span(examples.inputs))));
  hash.add(messages::blake3(std::as_bytes(std::span(examples.targets))));
  return hash.hex();
}

std::vector<std::string> listed_host_names(const actors::plan& run) {
  std::vector<std::string> names;
  for (const auto& host : run.options.hosts.list) names.push_back(host.name);
  return names;
}

/// Null where this process holds all nodes.
const host_options* host_entry_of(const actors::plan& run) {
  return run.home ? &run.options.hosts.list[run.home->here()] : nullptr;
}

std::string accessed_source(const actors::prepared& ready, const std::string& named) {
  if (!ready.data.train && !ready.run.program)
    return "the nodes' own data, which Starling does not load";
  if (!named.empty()) return std::filesystem::absolute(named).lexically_normal().string();
  const auto* path = optimizers::path_of(ready.run.options.data);
  if (path == nullptr || path->empty())
    return ready.data.train ? ready.data.train->name : "the sites' tables";
  const auto* host = host_entry_of(ready.run);
  return (host != nullptr ? actors::data_of(*host, *path) : *path).string();
}

/// Before the run, so that they also expire if it is killed.
void cover_round_models(const swarm_options& options, actors::retention_policy& policy) {
  const auto every = options.evaluation.keep_every;
  for (auto round = every; every > 0 && round <= options.rounds.max; round += every)
    policy.files.insert(round_model_name(round));
}

}  // namespace

std::string recorded_configuration(const actors::plug_ins& own, const swarm_options& options) {
  const auto without = replaced(own, options);
  std::string text;
  for (const auto& section : without) text += "# " + section + ": of the program's own\n";
  std::vector<const key*> said;
  for (const key& one : keys()) {
    if (one.is_retired && !is_needed_in_file(one, options)) continue;
    if (one.path == "swarm.starting_model" && options.starting_model.empty()) continue;
    if (std::ranges::find(without, one.section) == without.end()) said.push_back(&one);
  }
  // Another run of this file must not save into this folder.
  const auto& place = options.checkpoint.path;
  if (place != unfinished_folder::checkpoint_in(place.parent_path().parent_path()))
    return text + to_yaml(options, said);
  auto portable = options;
  portable.checkpoint.path.clear();
  return text + to_yaml(portable, said);
}

messages::result<actors::directory_signer, std::string> signer_of(
    const std::filesystem::path& key_file) {
  if (key_file.empty()) return actors::one_time_signer();
  const auto seeds = read_key_file(key_file);
  if (!seeds) return messages::failure{seeds.error()};
  return actors::directory_signer{std::make_shared<const messages::signing_pair>(seeds->signing)};
}

run_recorder::run_recorder(recorder_options options, const report_input& described,
                           actors::prepared& ready, actors::run_settings& settings)
    : options_(std::move(options)) {
  if (!options_.directory && !settings.host) return;
  actors::audit_log_options log;
  if (settings.host) {
    const auto self = actors::modules().identity_of(*settings.host);
    log.hosts = listed_host_names(ready.run);
    options_.signer = {{self, &self->signing()}, false, log.hosts[ready.run.home->here()]};
  }
  log.signer = options_.signer;
  log.directory = options_.directory.value_or("");
  log.resumes = !options_.resumed_from.empty();
  log.is_restored = std::getenv("_STARLING_RESTORED") != nullptr;  // a site sets it for its host
  log.on_problem = options_.on_problem;
  log.on_finding = options_.on_finding;
  if (options_.key) {
    log.seal = [key = options_.key](const actors::log_record& record) {
      return actors::seal_record(record, *key);
    };
  }
  log_ = std::make_shared<actors::audit_log>(std::move(log));
  if (settings.host) actors::modules().cosign_log(settings, log_);
  if (!options_.directory) return;
  if (options_.retention) cover_round_models(ready.run.options, *options_.retention);
  log_start(described, ready);
  if (ready.run.options.compliance.log_access) log_access(ready);
  follow_rounds(ready.run, settings);
  must_keep_earlier_ = has_earlier_report();
  if (must_keep_earlier_) return;
  auto replaced_files = run_file_names();
  if (options_.resumed_from.empty()) replaced_files.merge(round_models_in(*options_.directory));
  const auto kept = move_aside(*options_.directory, replaced_files);
  if (!kept.empty() && options_.on_remark)
    options_.on_remark("the files that this run would replace are now in " + kept.string());
  log_->flush();
}

void run_recorder::keep_earlier_run(const std::string& run_id) {
  if (!std::exchange(must_keep_earlier_, false)) return;
  if (!options_.resumed_from.empty()) {
    const auto earlier = run_id_in(*options_.directory);
    if (earlier.empty() || run_id.empty() || earlier == run_id) {
      // The new report begins with the round of the checkpoint.
      const auto rounds = keep_earlier_file(*options_.directory / "rounds.csv", {});
      if (!rounds.empty() && options_.on_remark)
        options_.on_remark("the figures of the earlier rounds are in " + rounds.string());
      return;
    }
  }
  const auto copy = move_run_aside(*options_.directory);
  if (options_.on_remark) options_.on_remark("the earlier run is now in " + copy.string());
}

void run_recorder::keep_good_result(const report_input& input) const {
  const auto ending = input.result.stopped_by;
  if (!options_.directory || is_success(ending) || ending == stop_reason::interrupted) return;
  auto text = read_whole(*options_.directory / "run.json");
  if (!text) return;
  if (options_.key) {
    if (auto opened = options_.key->open(*text)) *text = *std::move(opened);
  }
  const auto earlier = from_json(*text);
  if (!earlier) return;
  // After any other failure, the model is that of the stop or a later one.
  const bool loses_stop = earlier->stopped_by == stop_reason::interrupted &&
                          (ending == stop_reason::diverged || input.result.model.empty());
  if (!earlier->succeeded() && !loses_stop) return;
  auto names = run_file_names();
  for_each_run_file(input, [&](const std::string& name, std::string_view) { names.insert(name); });
  names.erase("swarm.yaml");  // this run may have been started with it
  const auto kept = move_aside(*options_.directory, names);
  if (options_.on_remark) options_.on_remark("the earlier result is now in " + kept.string());
}

void run_recorder::write_round_model(std::uint64_t round, const messages::tensor& model) {
  if (!options_.directory) return;
  const auto name = round_model_name(round);
  auto bytes = options_.model_file(model);
  if (options_.key) bytes = options_.key->seal_repeatably(name, bytes);
  actors::remove_abandoned_parts(*options_.directory / name);
  const auto written = write_whole(*options_.directory / name, bytes);
  if (written || !unwritten_model_.empty()) return;
  unwritten_model_ = written.error();
  if (options_.on_problem) options_.on_problem(unwritten_model_);
}

run_recorder::~run_recorder() {
  if (log_) log_->close();
}

bool run_recorder::has_earlier_report() const {
  std::error_code unknown;
  return std::filesystem::exists(*options_.directory / "run.json", unknown);
}

void run_recorder::log_start(const report_input& described, const actors::prepared& ready) {
  const auto& swarm = ready.run.options;
  log_->append(actors::start_record(
      {swarm.name, options_.signer.host, described.configuration, ready.run.rounds_before() + 1,
       options_.resumed_from, options_.started_from,
       swarm.privacy.enabled() && swarm.privacy.danger_seeded_noise, options_.changes}));
  if (options_.retention) log_->append(actors::retention_record(*options_.retention));
  auto source = options_.data_source;
  if (const auto* path = optimizers::path_of(swarm.data); source.empty() && path != nullptr) {
    source = path->string();
  }
  for (const auto& [use, examples] :
       {std::pair{"train", ready.data.train}, std::pair{"test", ready.data.test}}) {
    if (!examples) continue;
    log_->append(
        actors::data_record(use, source.empty() ? examples->name : source,
                            data_commitment(*examples, *options_.signer.key, log_->origin())));
  }
}

void run_recorder::log_access(const actors::prepared& ready) {
  const auto& swarm = ready.run.options;
  const auto* host = host_entry_of(ready.run);
  const bool has_nodes = host == nullptr || (host->nodes > 0 && host->role != host_role::observer);
  const bool has_test = ready.data.test && ready.data.test->size() > 0;
  const bool nodes_load =
      has_nodes && !ready.data.train && !ready.run.best_wins() && !ready.run.program;
  access_.emplace(
      actors::data_access{process_user(), static_cast<std::uint64_t>(::getpid()),
                          options_.signer.host, accessed_source(ready, options_.data_source)},
      actors::data_uses{.loads_train = ready.data.train && ready.data.train->size() > 0,
                        .loads_test = has_test,
                        .trains = nodes_load || (has_nodes && ready.data.train),
                        .evaluates = nodes_load || has_test,
                        .filters = has_test && swarm.aggregation.by_loss.drop > 0,
                        .evaluation_every = swarm.evaluation.every,
                        .rounds_max = swarm.rounds.max,
                        .analyses = has_nodes && ready.run.program});
  append_all(access_->started());
}

void run_recorder::append_all(const std::vector<actors::log_record>& records) {
  for (const auto& record : records) log_->append(record);
}

void run_recorder::follow_rounds(actors::plan& run, actors::run_settings& settings) {
  run.on_decision = [this](const audit_record& decision) {
    log_->append(actors::decision_record(decision));
  };
  run.on_round_model = [this, every = run.options.evaluation.keep_every](
                           std::uint64_t round, const messages::tensor& parameters) {
    if (every > 0 && round % every == 0) kept_models_[round] = parameters;
    messages::content_hash hash;
    hash.add(parameters.bytes());
    model_hashes_[round] = hash.hex();
  };
  settings.on_round = [this, hosts = listed_host_names(run),
                       next = std::move(settings.on_round)](const round_report& round) {
    keep_earlier_run(round.run_id);
    if (const auto kept = kept_models_.extract(round.round))
      write_round_model(round.round, kept.mapped());
    const auto hash = model_hashes_.extract(round.round);
    if (access_) append_all(access_->round_closed(round.round));
    log_->append(actors::round_record(round, hosts, hash ? hash.mapped() : std::string()));
    log_->flush();
    if (next) next(round);
  };
}

void run_recorder::conclude(const report_input& input) {
  if (!log_) return;
  const auto& result = input.result;
  const bool has_values =
      result.search && result.search->counts.evaluations > result.search->counts.failed;
  keeps_earlier_ = options_.directory && result.per_round.empty() && !has_values &&
                   !result.succeeded() && has_earlier_report();
  if (!options_.directory || keeps_earlier_) return log_->finish();
  keep_earlier_run(result.run_id);
  keep_good_result(input);
  actors::file_digests files;
  for (const auto& name : round_models_in(*options_.directory)) {
    if (const auto digest = actors::digest_of_file(*options_.directory / name))
      files[name] = digest->sha256;
    if (options_.retention) options_.retention->files.insert(name);
  }
  for_each_run_file(input, [&](const std::string& name, std::string_view content) {
    const auto& key = options_.key;
    files[name] = key ? actors::digest_of(key->seal_repeatably(name, content)).sha256
                      : actors::digest_of(content).sha256;
    if (options_.retention) options_.retention->files.insert(actors::manifest_name(name));
  });
  if (access_) append_all(access_->ended(result));
  std::optional<actors::log_record> retention;
  if (options_.retention) retention = actors::retention_record(*options_.retention);
  log_->finish(actors::result_record(result, files), retention);
}

messages::result<std::filesystem::path, std::string> run_recorder::write_files(
    const report_input& input) const {
  if (!options_.key) return write_run_directory(*options_.directory, input);
  return write_encoded_run_directory(*options_.directory, input,
                                     [this](const std::string& name, std::string_view content) {
                                       return options_.key->seal_repeatably(name, content);
                                     });
}

std::string run_recorder::sign_directory() {
  auto problem = log_->close();
  if (!problem.empty() || !options_.directory) return problem;
  const auto& directory = *options_.directory;
  std::error_code unknown;
  for (const auto& entry : std::filesystem::directory_iterator(directory, unknown)) {
    const auto name = actors::manifest_name(entry.path().filename().native());
    if ((name.starts_with("earlier.") || name == unfinished_folder_name) &&
        entry.is_directory(unknown))
      options_.unlisted.push_back(name + '/');
  }
  problem = actors::write_manifest(directory, options_.signer, options_.unlisted);
  return problem.empty() ? unwritten_model_ : problem;
}

}  // namespace starling::deploy
