#include "deploy/library/state/run_recorder_driver.hpp"

#include <algorithm>
#include <system_error>
#include <utility>
#include <vector>

#include "actors/audit/audit_log_driver.hpp"
#include "actors/host/settings/host_settings.hpp"
#include "deploy/config/key.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/report/run_directory.hpp"
#include "messages/audit/base64.hpp"
#include "messages/types/blake3.hpp"
#include "messages/types/content_hash.hpp"
#include "optimizers/datasets/catalogue/load.hpp"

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
  add("model", own.learned || own.make_learned || strategies);
  add("strategy", own.learner || own.population || strategies);
  add("data", own.data.has_value() || strategies);
  add("server", own.server != nullptr);
  add("aggregation", static_cast<bool>(own.rules));
  return all;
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

}  // namespace

std::string recorded_configuration(const actors::plug_ins& own, const swarm_options& options) {
  const auto without = replaced(own, options);
  std::string text;
  for (const auto& section : without) text += "# " + section + ": of the program's own\n";
  std::vector<const key*> said;
  for (const key& one : keys()) {
    if (std::ranges::find(without, one.section) == without.end()) said.push_back(&one);
  }
  return text + to_yaml(options, said);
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
    const auto& self = settings.host->self;
    log.hosts = listed_host_names(ready.run);
    options_.signer = {{self, &self->keys.signing()}, false, log.hosts[ready.run.home->here()]};
  }
  log.signer = options_.signer;
  log.directory = options_.directory.value_or("");
  log.resumes = !options_.resumed_from.empty();
  log.on_problem = options_.on_problem;
  log_ = std::make_shared<actors::audit_log>(std::move(log));
  if (settings.host) {
    auto host = std::make_shared<actors::host_settings>(*settings.host);
    host->audit = log_;
    settings.host = std::move(host);
  }
  if (!options_.directory) return;
  log_start(described, ready);
  follow_rounds(ready.run, settings);
  if (!has_earlier_report()) log_->flush();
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
       swarm.privacy.enabled() && swarm.privacy.danger_seeded_noise}));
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

void run_recorder::follow_rounds(actors::plan& run, actors::run_settings& settings) {
  run.on_decision = [this](const audit_record& decision) {
    log_->append(actors::decision_record(decision));
  };
  run.on_round_model = [this](std::uint64_t round, const messages::tensor& parameters) {
    messages::content_hash hash;
    hash.add(parameters.bytes());
    model_hashes_[round] = hash.hex();
  };
  settings.on_round = [this, hosts = listed_host_names(run),
                       next = std::move(settings.on_round)](const round_report& round) {
    const auto hash = model_hashes_.extract(round.round);
    log_->append(actors::round_record(round, hosts, hash ? hash.mapped() : std::string()));
    log_->flush();
    if (next) next(round);
  };
}

void run_recorder::conclude(const report_input& input) {
  if (!log_) return;
  const auto& result = input.result;
  keeps_earlier_ =
      options_.directory && result.per_round.empty() && !result.succeeded() && has_earlier_report();
  if (!options_.directory || keeps_earlier_) return log_->finish();
  actors::file_digests files;
  for_each_run_file(input, [&files](const std::string& name, std::string_view content) {
    files[name] = actors::digest_of(content).sha256;
  });
  log_->finish(actors::result_record(result, files));
}

std::string run_recorder::sign_directory() {
  auto problem = log_->close();
  if (!problem.empty()) return problem;
  return actors::write_manifest(*options_.directory, options_.signer, options_.unlisted);
}

}  // namespace starling::deploy
