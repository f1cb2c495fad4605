#include "deploy/library/whole_run.hpp"

#include <algorithm>
#include <new>
#include <stdexcept>
#include <utility>
#include <vector>

#include "actors/core/checkpoint/last_result.hpp"
#include "actors/core/checkpoint/resume.hpp"
#include "actors/core/checkpoint/save_schedule.hpp"
#include "actors/core/compatibility/rule_limits.hpp"
#include "actors/core/compatibility/table.hpp"
#include "actors/core/compatibility/unusual_values.hpp"
#include "actors/core/external/external_members_driver.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/reports/split_run.hpp"
#include "actors/core/resources/memory_needs.hpp"
#include "actors/core/task/client_exchange.hpp"
#include "actors/core/task/device_plan.hpp"
#include "actors/core/topology/draw.hpp"
#include "actors/core/topology/graph.hpp"
#include "actors/exchange/shards/exchange_choice.hpp"
#include "deploy/config/combinations.hpp"
#include "deploy/config/defaults.hpp"
#include "deploy/config/key.hpp"
#include "deploy/config/retired_keys.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/divergence.hpp"
#include "deploy/library/extension/extensions.hpp"
#include "deploy/library/extension/start_inputs.hpp"
#include "deploy/library/model_record.hpp"
#include "deploy/library/start_point.hpp"
#include "deploy/library/starting_model.hpp"
#include "deploy/library/state/changed_settings.hpp"
#include "deploy/library/state/checkpoint_writer_driver.hpp"
#include "deploy/library/state/compliance_driver.hpp"
#include "deploy/library/state/first_data.hpp"
#include "deploy/library/state/interim_models.hpp"
#include "deploy/library/state/reputation_file.hpp"
#include "deploy/library/state/unfinished_folder_driver.hpp"
#include "deploy/library/state/unfinished_run.hpp"
#include "deploy/library/stored_reader.hpp"
#include "deploy/report/diagnosis/agent_warnings.hpp"
#include "deploy/report/diagnosis/diagnosis.hpp"
#include "deploy/report/privacy/privacy_report.hpp"
#include "deploy/report/run_directory.hpp"
#include "messages/types/content_hash.hpp"
#include "optimizers/core/machine/blas_buffers.hpp"
#include "optimizers/core/machine/cores_driver.hpp"
#include "optimizers/core/machine/memory.hpp"
#include "optimizers/core/model_files/input_range_file.hpp"
#include "optimizers/core/model_files/model_hashes.hpp"
#include "optimizers/core/model_files/sharded_model.hpp"
#include "optimizers/core/models/partial_model.hpp"

namespace starling::deploy {

namespace {

/// Where checkpoints go, once their key has been read.
checkpoint_store usable_store(const swarm_options& options) {
  auto store = checkpoint_store::of(options);
  const bool by_passphrase = options.checkpoint.key.empty();
  if (!store) {
    throw invalid_swarm(by_passphrase ? "checkpoint.passphrase" : "checkpoint.key", store.error());
  }
  store->stream_states(options);
  return *std::move(store);
}

/// Refers to `options`.
actors::run_context context_of(const swarm_options& options, const run_wishes& wishes) {
  actors::run_context context;
  context.known = actors::run_context::stage::run;
  context.host = wishes.host ? wishes.host->name : "";
  context.keys_set = [&options](std::string_view pattern) { return keys_set(options, pattern); };
  return context;
}

/// Node 0 for a host without nodes.
messages::node_id first_node_of(const swarm_options& options, const std::string& name) {
  std::size_t first = 0;
  for (const auto& host : options.hosts.list) {
    if (host.name == name && host.nodes > 0) return {static_cast<std::uint32_t>(first)};
    first += host.nodes;
  }
  return {0};
}

bool has_agent_here(const actors::plan& run) {
  for (std::uint32_t i = 0; i < run.agents.size(); ++i) {
    if (run.lives_here({i})) return true;
  }
  return false;
}

/// The threads of `settings`, or fewer where a ulimit leaves no room for their BLAS buffers.
std::size_t threads_with_blas_buffers(const actors::run_settings& settings) {
  const auto asked = settings.threads > 0 ? settings.threads : optimizers::usable_cores();
  const auto granted = optimizers::reserve_blas_buffers(settings.virtual_time ? 1 : asked);
  if (!granted) throw std::runtime_error("OpenBLAS " + to_string(granted.error()));
  return settings.virtual_time ? settings.threads : *granted;
}

}  // namespace

void check_bounds(const swarm_options& options) {
  const auto fault = find_fault(options);
  if (!fault) return;
  const auto accepted = fault->accepted.empty() ? "" : " (accepted: " + fault->accepted + ')';
  throw invalid_swarm(fault->key, fault->message + accepted);
}

whole_run::~whole_run() {
  if (!began_) folder_.release();
}

void whole_run::check_combinations(const actors::plug_ins& own) {
  actors::check_compatibility({ready_.run, own, context_of(options_, wishes_)});
  if (!own.resumed && options_.defaults.set == default_set::current &&
      !options_.program.enabled() && !own.program) {
    actors::require_byzantine_count({ready_.run, own, context_of(options_, wishes_)});
    actors::require_progress(ready_.run);
  }
  own_ = own;
}

namespace {

bool searches(const swarm_options& options, const actors::plug_ins& own) {
  return own.objective ||
         (!own.strategies && !std::holds_alternative<objective::none>(options.objective));
}

void add_earlier_rounds(const run_result& earlier, run_result& into) {
  const auto first = into.per_round.empty() ? UINT64_MAX : into.per_round.front().round;
  const auto end = std::ranges::lower_bound(earlier.per_round, first, {}, &round_report::round);
  into.per_round.insert(into.per_round.begin(), earlier.per_round.begin(), end);
  into.rounds = std::max(into.rounds, earlier.rounds);
  into.samples += earlier.samples;
  into.bytes_sent += earlier.bytes_sent;
  into.seconds += earlier.seconds;
  for (const auto& text : earlier.warnings) {
    if (std::ranges::count(into.warnings, text) > 0) continue;
    into.warnings.push_back(attributed(into.causes, attribution_in(earlier.causes, text), text));
  }
}

/// A run that saves by itself, and names no place for that, does so in its folder.
swarm_options with_checkpoint_place(swarm_options options, swarm_use use,
                                    const run_wishes& wishes) {
  if (!wishes.unfinished) return options;
  apply_defaults(options, use);
  auto& saving = options.checkpoint;
  if (saving.automatic && saving.every == 0 && saving.path.empty())
    saving.path = wishes.unfinished->checkpoint();
  wishes.unfinished->saves_to(saving.path);
  return options;
}

/// The options with what `--start-from` brings along.
swarm_options with_start(swarm_options options, const actors::plug_ins& own,
                         const run_wishes& wishes) {
  if (!wishes.start_from || options.script.enabled()) return options;
  options = with_start_reader(std::move(options), own, wishes);
  if (!searches(options, own))
    return modules().with_start_model(std::move(options), wishes.start_from);
  if (!options.start_point.empty())
    throw invalid_swarm("--start-from", "objective.start names a point too; remove either");
  options.start_point = start_point_in(
      *wishes.start_from,
      !own.objective && std::holds_alternative<objective::training_loss>(options.objective),
      options.search.variables);
  return options;
}

}  // namespace

whole_run::whole_run(swarm_options options, actors::plug_ins own, run_wishes wishes)
    : is_new_with_current_defaults_(options.defaults.set == default_set::current),
      options_(as_begun(with_checkpoint_place(with_start(std::move(options), own, wishes),
                                              use_of_swarm(own), wishes),
                        use_of_swarm(own),
                        {wishes.resume, wishes.host ? wishes.host->name : "",
                         wishes.restart_if_changed, wishes.restart})),
      wishes_(std::move(wishes)),
      key_(checked_key_of(options_, wishes_.report.has_value())),
      checkpoints_(usable_store(options_)) {
  start_events();
  if (wishes_.host && !modules().join_hosts)
    throw invalid_swarm("--as", modules().join_hosts.why_missing());
  check_bounds(options_);
  for (const auto& text : retired_key_warnings(options_))
    tell(run_news::kind::warning, text, {run_cause::ignored_setting});
  reject_outputs_over_inputs(options_, wishes_);
  check_kept_models(options_, own, wishes_.report.has_value());
  if (!searches(options_, own))
    input_.starting_model = check_starting_model(options_, own, wishes_);
  if (wishes_.metrics || wishes_.collector) add_service(modules().open_metrics);
  recording_ = recorder_options_of(wishes_);
  if (wishes_.report) {
    if (const auto why = folder_.claim(*wishes_.report); !why.empty()) {
      throw invalid_swarm("--report", why);
    }
  }
  try {
    // After the report's folder has been made, for the checkpoint may lie in it.
    const auto why = checkpoints_.writes() ? checkpoints_.try_out() : std::string();
    // A run that is under way goes on with a full disk, also under a new list of hosts.
    if (!why.empty() && !wishes_.before_list_change) throw invalid_swarm("checkpoint.path", why);
    if (!options_.program.enabled() && (wishes_.report || checkpoints_.writes() || wishes_.resume))
      fingerprints_ = fingerprint_inputs(options_, files_of_process(wishes_));
    if (options_.program.enabled() || own.program) {
      prepare_program(std::move(own));
    } else if (options_.split.enabled()) {
      prepare_split(std::move(own));
    } else if (options_.has_shared_search()) {
      prepare_search(std::move(own));
    } else {
      prepare_training(std::move(own));
    }
    keep_newer_checkpoint();
  } catch (const std::bad_alloc&) {
    folder_.release();
    throw optimizers::out_of_memory();
  } catch (...) {
    folder_.release();
    throw;
  }
}

void whole_run::prepare_training(actors::plug_ins own) {
  if (options_.script.enabled())
    services_.push_back(modules().start_scripts(options_, wishes_, own));
  own = plug_ins_for(options_, std::move(own));
  modules().before_preparing(options_, wishes_, own);
  const auto& with_warning = actors::modules().warning_of_unsaved_state;
  if (with_warning && own.strategies && (options_.checkpoint.every > 0 || wishes_.resume)) {
    own.strategies = with_warning(std::move(own.strategies), [this](const auto& text) {
      tell(run_news::kind::warning, text, {run_cause::code_warning});
    });
  }
  const auto recorded = resume(own);
  choose_reader(own);
  const bool starts_from_model = wishes_.start_from && !searches(options_, own);
  if (starts_from_model) modules().start_from_model(*wishes_.start_from, options_, own);
  if (wishes_.host && !wishes_.resume) {
    wishes_.host->start_fingerprint =
        modules().start_fingerprint(options_, own, wishes_.start_from);
  }
  if (wishes_.host) wishes_.host->fingerprints = own.fingerprints;
  reject_other_settings();
  // A host is rejected before it waits for the others, and a setting before a device is opened.
  if (wishes_.host || actors::wants_device(options_))
    actors::plan_swarm(options_, own, context_of(options_, wishes_));
  own.device = actors::device_for(options_, own);
  actors::require_memory_for_nodes(options_);
  if (wishes_.host &&
      actors::ask_first_client(options_, first_node_of(options_, wishes_.host->name), own) &&
      !wishes_.resume) {
    messages::content_hash hash;
    hash.add(own.initial.bytes());
    wishes_.host->start_fingerprint = hash.hex();
  }
  memory_ = actors::memory_guard(wishes_.host ? wishes_.host->name : "");
  own.check_size = [&](const actors::prepared& known) {
    if (own.start && own.start_notes) require_known_levels(*own.start_notes, known.data);
    memory_.require_fit(known.run, actors::workload_of(known, own), optimizers::usable_cores());
    if (own.device) memory_.require_fit_on(*own.device, known.run);
  };
  if (wishes_.host) {
    modules().prepare_host(state_, options(own), own);
  } else {
    ready_ = actors::prepare(options(own), own);
  }
  own.check_size = nullptr;
  check_and_record_names(recorded);
  check_combinations(own);
  if (own.start && own.start_notes) {
    const auto warning = check_activation(*own.start_notes, options_.model, ready_.data);
    if (!warning.empty()) tell(run_news::kind::warning, warning, {run_cause::model_warning});
  }
  if (starts_from_model) {
    for (const auto& warning : modules().warnings_on_start(*wishes_.start_from, ready_.data)) {
      tell(run_news::kind::warning, warning, {run_cause::model_warning});
    }
  }
  for (const auto& remark : ready_.data.remarks)
    tell(run_news::kind::remark, remark, attribution_in(ready_.data.causes, remark));
  tell(run_news::kind::remark, std::string(actors::remark_of(*ready_.run.graph)));
  if (wishes_.host) add_service(modules().join_hosts);
  actors::check_resumed_host(ready_.run);
  actors::require_memory_for_round(ready_.run);
  // Nodes that evaluate for a root report their own metrics where it lives on another host.
  if (own.strategies && ready_.run.root_elsewhere()) ready_.run.evaluate = own.evaluate;
  if (has_agent_here(ready_.run)) add_service(modules().attach_agents);
  read_reputations();
  describe(own);
  identify_run();
}

void whole_run::read_reputations() {
  const auto& policy = options_.aggregation.reputation;
  if (!ready_.run.books || policy.path.empty()) return;
  books_ = ready_.run.books;
  if (const auto why = read_books(policy.path, policy, *books_); !why.empty()) {
    throw invalid_swarm("aggregation.reputation.path", why);
  }
}

void whole_run::describe_nodes(const actors::prepared& ready) {
  input_.examples = ready.shares;
  labels_ = node_labels(ready.run, ready.data.members);
  constexpr std::size_t drawn_nodes_max = 1024;
  input_.topology = {};
  if ((wishes_.report || wishes_.on_model) && ready.run.graph->nodes() <= drawn_nodes_max) {
    input_.topology = actors::to_json(*ready.run.graph, messages::round_number{1});
  }
}

void whole_run::describe(const actors::plug_ins& own) {
  describe_nodes(ready_);
  labels_.describe(input_.result);
  part_ = std::dynamic_pointer_cast<const optimizers::partial_model>(ready_.learned);
  if (!part_ && ready_.run.external) part_ = ready_.run.external->shared_part();
  check_kept_models(options_, own, wishes_.report.has_value());  // a script has started by now
  input_.starting_model = record_starting_model(input_.starting_model, own, ready_.run);
  if (!wishes_.report && !wishes_.on_model && !checkpoints_.writes()) return;
  if (part_ || ready_.learned) input_.layout = (part_ ? part_->whole() : *ready_.learned).layout();
  const auto host = wishes_.host.value_or(host_flags{});
  auto recorded = options_;
  recorded.starting_model = input_.starting_model;
  input_.configuration = recorded_configuration(own, recorded);
  record_model(with_own_table(std::move(recorded), host.name, host.data), own, ready_, host.name,
               input_);
  const auto models =
      std::make_shared<const interim_models>(input_, options_.name, part_, own.python_arrays);
  checkpoints_.embed([models](const actors::checkpoint& saved) { return models->files_of(saved); });
  recording_.model_file = [models](const messages::tensor& model) {
    return models->file_of(model);
  };
  if (!wishes_.report && !wishes_.on_model) return;
  if (const auto* net = std::get_if<model::network>(&options_.model);
      net != nullptr && !net->embedder.empty()) {
    auto bytes = read_whole(net->embedder);
    if (!bytes) throw invalid_swarm("model.embedder", bytes.error());
    input_.beside_model[optimizers::embedder_file_name] = *std::move(bytes);
  }
  // Drawing a function takes thousands of calls, which the program's own may not afford.
  if (ready_.run.objective) input_.objective = record(*ready_.run.objective, !own.objective);
}

void whole_run::review_training(actors::run_settings& settings) {
  auto context = context_of(options_, wishes_);
  context.virtual_time = settings.virtual_time;
  actors::check_compatibility({ready_.run, own_, context});
  if (ready_.learned || std::holds_alternative<strategy::cma_es>(options_.strategy)) {
    settings.threads = threads_with_blas_buffers(settings);
  }
  began_ = true;
  tell(run_news::kind::warning, actors::resume_warning(ready_.run, settings));
  context.site_data = !ready_.data.members.empty();
  const auto warn = [this](run_cause cause) {
    return [this, cause](const std::string& text) { tell(run_news::kind::warning, text, {cause}); };
  };
  attributions ignored;
  for (const auto& text : actors::compatibility_warnings({ready_.run, own_, context}, ignored))
    tell(run_news::kind::warning, text, ignored[text]);
  std::ranges::for_each(actors::unusual_value_warnings({ready_.run, own_, context}),
                        warn(run_cause::unusual_setting));
  std::ranges::for_each(agent_data_warnings(options_.radio, ready_.data),
                        warn(run_cause::unusual_setting));
  for (const auto& text : ready_.run.warnings)
    tell(run_news::kind::warning, text, attribution_in(ready_.run.causes, text));
  warned_before_ = ready_.run.warnings.size();
  const auto threads = settings.threads > 0 ? settings.threads : optimizers::usable_cores();
  warn(run_cause::low_memory)(memory_.warning(ready_.run, settings.virtual_time ? 1 : threads));

  if (ready_.run.external) ready_.run.external->on_warning(warn(run_cause::code_warning));
}

void whole_run::write_checkpoints(actors::run_settings& settings) {
  if (!settings.virtual_time || actors::in_lockstep(options_))
    ready_.run.state_files = checkpoints_.state_files();
  settings.on_checkpoint = [this, split = ready_.run.split](const actors::checkpoint& c) {
    const auto why = checkpoints_.write(c);
    if (split && why.empty()) split->checkpoint_written(c.round);
    for (const auto& service : services_) service->checkpoint_tried(why.empty());
    tell(run_news::kind::problem, news_.tried(c.round, why), {run_cause::write_failed});
  };
  if (wishes_.checkpoints == checkpoint_pace::blocking) return;
  writer_ = std::make_shared<checkpoint_writer>(ready_.run,
                                                wishes_.checkpoints == checkpoint_pace::latest,
                                                std::move(settings.on_checkpoint));
  settings.on_checkpoint = [this](const actors::checkpoint& c) { writer_->take(c); };
  settings.on_round = [this, next = std::move(settings.on_round)](const round_report& r) {
    writer_->round_closed(r.round);
    if (next) next(r);
  };
}

const report_input& whole_run::run(actors::run_settings settings) {
  settings.host = state_.host;
  if (wishes_.checkpoints != checkpoint_pace::blocking &&
      (ready_.run.program || settings.virtual_time || !wishes_.report)) {
    throw invalid_swarm("--background-checkpoints",
                        "it needs a training on the real clock, and --report for the last round");
  }
  if (!ready_.run.program) {
    review_training(settings);
  } else if (settings.virtual_time && state_.host) {
    throw invalid_swarm("--virtual-time", "hosts share no simulated clock");
  }
  began_ = true;
  const auto external = ready_.run.external;
  if (checkpoints_.writes()) write_checkpoints(settings);
  emit_rounds(settings);
  settings.on_growth = [this](const actors::prepared& larger) {
    describe_nodes(larger);
    if (books_) books_ = larger.run.books;
    if (const auto& clients = larger.run.external)
      clients->on_warning([this](const auto& text) {
        tell(run_news::kind::warning, text, {run_cause::code_warning});
      });
  };
  if (ready_.run.graph->kind() == "mesh" && !ready_.run.split) {
    if (const auto& home = ready_.run.home) {
      ready_.run.presence = std::make_shared<actors::host_presence>(home->hosts());
    }
    settings.on_round = [this, told = std::move(settings.on_round),
                         log = actors::exchange_log(ready_.run)](const round_report& r) mutable {
      tell(run_news::kind::remark, log.after(messages::round_number{r.round}));
      if (told) told(r);
    };
  }
  announce_compliance();
  recorder_ = std::make_unique<run_recorder>(recording_, input_, ready_, settings);
  for (const auto& service : services_) service->start(settings);
  if (wishes_.on_model) {
    ready_.run.metrics = [this, own = ready_.run.metrics](const messages::tensor& model) {
      wishes_.on_model(part_ ? part_->whole_of(model) : model);
      return own ? own(model) : std::map<std::string, double>();
    };
  }
  settings.on_result = [&](run_result& result) {
    if (const auto& earlier = wishes_.before_list_change) add_earlier_rounds(*earlier, result);
    complete(std::move(result), external != nullptr);
    mark_finished(input_.result);
  };
  if (auto saved = actors::result_in_checkpoint(ready_.run)) {
    settings.on_result(*saved);
  } else {
    actors::run_in_process(std::move(ready_.run), settings);
  }
  for (const auto& service : services_) service->after_run(input_.result);
  if (had_stale_checkpoint()) set_stale_checkpoint_aside();
  return input_;
}

void whole_run::complete(run_result outcome, bool external) {
  if (writer_) writer_->finish();
  auto& result = input_.result;
  result = std::move(outcome);
  labels_.describe(result);
  add_rejected_hosts(result);
  const auto blind = guessing_of(ready_.data, options_);
  if (!result.program)
    mark_divergence(result, options_, diagnose(result, options_, blind, external));
  for (const auto& service : services_) service->finish(result);
  if (result.program) {
    for (const auto& warning : modules().present_program(input_))
      tell(run_news::kind::warning, warning, {run_cause::result_warning});
    emit_ending(result, run_cause::unspecified);
    return recorder_->conclude(input_);
  }
  if (part_ && !result.model.empty()) {  // whoever asks it wants all of it
    result.model = part_->whole_of(result.model);
    for (auto& one : result.personal) {
      if (one.model.size() == part_->dimension()) one.model = part_->whole_of(one.model);
    }
    messages::content_hash hash;
    hash.add(result.model.bytes());
    result.model_hash = hash.hex();
  }
  if (auto& agreed = result.swarm_model; part_ && agreed) {
    agreed->parameters = result.model;
    if (!result.agreed) agreed->hash = result.model_hash;
  }
  if (auto& own = result.host_model; part_ && own)
    own->parameters = part_->whole_of(own->parameters);
  if (result.privacy) record_privacy(*result.privacy, input_);
  if (auto text = non_finite_updates_warning(result); !text.empty())
    result.warn(run_cause::silent_node, std::move(text));
  if (auto text = untrained_rounds_warning(result); !text.empty())
    result.warn(run_cause::silent_node, std::move(text));
  tell(run_news::kind::warning, success_rate_warning(result, options_));
  tell(run_news::kind::warning, idle_agents_warning(result));
  for (auto i = warned_before_; i < result.warnings.size(); ++i)
    tell(run_news::kind::warning, result.warnings[i],
         attribution_in(result.causes, result.warnings[i]));
  auto found = diagnose(input_.result, options_, blind, external);
  if (found.found() && !result.warnings.empty())
    found.advice.insert(found.advice.begin(), "first check the warning below");
  result.diagnosis = input_.diagnosis = to_string(found);
  emit_ending(result, !found.found()       ? run_cause::unspecified
                      : found.has_diverged ? run_cause::diverged
                                           : run_cause::learned_nothing);
  add_files_beside_model();
  recorder_->conclude(input_);
}

void whole_run::add_files_beside_model() {
  const auto& result = input_.result;
  if (wishes_.report && wishes_.model_file) {
    auto bytes = wishes_.model_file(result);
    if (!bytes.empty()) input_.beside_model["model.safetensors"] = std::move(bytes);
  }
  if (wishes_.report && wishes_.model_file && result.host_model) {
    auto of_host = result;
    of_host.model = result.host_model->parameters;
    of_host.model_hash = result.host_model->hash;
    auto bytes = wishes_.model_file(of_host);
    if (!bytes.empty()) input_.beside_model[optimizers::host_model_file] = std::move(bytes);
  }
  if (wishes_.report && wishes_.host && result.swarm_model && !ready_.data.members.empty()) {
    if (auto range = optimizers::take_input_range(input_.inputs); !range.empty())
      input_.beside_model[optimizers::input_range_file] = std::move(range);
  }
  if (wishes_.report && result.lacks_agreement) {
    tell(run_news::kind::remark,
         "the hosts have agreed on no model, so the run folder has only this host's");
  }
  if (auto text = fingerprints_.text(); wishes_.report && !text.empty())
    input_.beside_model[fingerprints_file] = std::move(text);
  if (wishes_.report && !changes_.empty()) input_.beside_model[changes_file] = changes_;
  if (wishes_.report && wishes_.report_files) {
    for (auto& [name, bytes] : wishes_.report_files(result))
      input_.beside_model[name] = std::move(bytes);
  }
}

std::string whole_run::write_reputations() {
  tell(run_news::kind::problem, news_.at_the_end(), {run_cause::write_failed});
  return books_ ? write_books(options_.aggregation.reputation.path, *books_) : std::string();
}

messages::result<std::filesystem::path, std::string> whole_run::write_report() const {
  auto page = write_folder();
  for (const auto& service : services_) {
    auto why = service->output_failure();
    if (page && !why.empty()) return messages::failure{std::move(why)};
  }
  return page;
}

messages::result<std::filesystem::path, std::string> whole_run::write_folder() const {
  if (!wishes_.report) return std::filesystem::path();
  if (recorder_ && recorder_->keeps_earlier_report()) {
    tell(run_news::kind::problem,
         "no round has closed, so the earlier report in " + *wishes_.report + " is kept");
    return std::filesystem::path();
  }
  if (!recorder_) return messages::failure{"there is no report before the run"};
  auto page = recorder_->write_files(input_);
  if (page && wishes_.unfinished) wishes_.unfinished->release(!is_run_over(input_.result));
  auto problem = page ? recorder_->sign_directory() : std::string();
  if (!problem.empty()) return messages::failure{std::move(problem)};
  return page;
}

}  // namespace starling::deploy
