// A split model's run with its files: the hosts' meeting, scripts, checkpoints and the parts.

#include "actors/core/resources/page_advice_driver.hpp"
#include "actors/metrics/host_metrics_driver.hpp"
#include "actors/network/host/exchange_driver.hpp"
#include "actors/split/cut_choice.hpp"
#include "actors/split/script_model_driver.hpp"
#include "actors/split/split_plan.hpp"
#include "deploy/library/own_host_driver.hpp"
#include "deploy/library/service/registry.hpp"
#include "deploy/library/state/model_fingerprints.hpp"
#include "deploy/modules/scripts/script_places.hpp"
#include "deploy/modules/split/stage_files_driver.hpp"
#include "deploy/modules/split/stage_metrics_driver.hpp"
#include "deploy/report/html_report.hpp"
#include "messages/codec/decode.hpp"
#include "messages/codec/encode.hpp"
#include "optimizers/core/machine/cores_driver.hpp"
#include "optimizers/core/model_files/sharded_model.hpp"

namespace starling::deploy {
namespace {

void reject_split_wishes(const swarm_options& options, const run_wishes& wishes) {
  if (wishes.on_model)
    throw invalid_swarm("split.parts",
                        "no process has the whole model for --page or a server to show");
  if (wishes.checkpoints != checkpoint_pace::blocking)
    throw invalid_swarm("--background-checkpoints",
                        "the stages of a split model must all save the same rounds");
  if (wishes.host && !wishes.host->evidence.empty())
    throw invalid_swarm(
        "--evidence",
        "honest stages pass a Byzantine stage's values on, so their updates prove nothing");
  if (options.compliance.retention_days > 0 && options.checkpoint.every > 0)
    throw invalid_swarm("compliance.retention_days",
                        "it would not delete the checkpoints of a split model's stages; remove it, "
                        "or checkpoint.every");
  if (wishes.resume &&
      (!options.split.train || (options.script.enabled() && !options.script.train)))
    throw invalid_swarm(
        "--resume", "a run without training takes its model from a run folder: use --start-from");
}

/// The metadata of the first part in `--start-from`; empty if it is no split model.
std::map<std::string, std::string> notes_of_parts(const run_wishes& wishes) {
  if (!wishes.start_from) return {};
  const auto first =
      optimizers::read_safetensors_header(optimizers::model_files_in(*wishes.start_from).front());
  return first && first->metadata.contains("part_of") ? first->metadata
                                                      : std::map<std::string, std::string>();
}

/// Tokens that are learned from the text differ for another text.
void check_tokens_of_start(std::map<std::string, std::string> notes,
                           const actors::prepared& ready) {
  const auto& text = ready.data.train;
  if (!text || notes["part"] != "0" || text->tokenizer ||
      notes["token_pairs"] ==
          (text->token_pairs.empty() ? "" : nlohmann::json(text->token_pairs).dump()))
    return;
  throw invalid_swarm("--start-from",
                      "the model has learned its tokens from another text; name that text, or use "
                      "data.tokenizer in training");
}

class split_service final : public run_service {
 public:
  split_service(run_state& state, actors::plug_ins own, const checkpoint_store& store)
      : state_(state) {
    const auto& o = state.options;
    const auto& wishes = state.wishes;
    reject_split_wishes(o, wishes);
    actors::plan_split(
        o, own,
        {.known = actors::run_context::stage::run, .host = wishes.host ? wishes.host->name : ""});
    // Stages move between threads, each of whose heaps would keep the activations that they free.
    messages::tensor_pool().advise(actors::huge_page_advice());
    if (!o.split.train && !wishes.start_from)
      wishes.tell(run_news::kind::remark,
                  "split: without --start-from, this evaluates the model as a training would begin "
                  "with it");
    auto inputs = own.split ? *own.split : actors::split_inputs();
    inputs.start = wishes.start_from.value_or("");
    inputs.threads = wishes.virtual_time  ? 1
                     : wishes.threads > 0 ? wishes.threads
                                          : optimizers::usable_cores();
    auto start_notes = notes_of_parts(wishes);
    if (wishes.host) inputs.start_cut = start_notes["cut"];
    inputs.on_news = [&wishes](const std::string& text) {
      wishes.tell(run_news::kind::remark, text);
    };
    const auto now = static_cast<std::uint64_t>(
        std::chrono::system_clock::now().time_since_epoch() / std::chrono::microseconds(1));
    // A new run gets a folder of its own, and so leaves the checkpoint of an earlier one whole.
    const auto folder = std::to_string(
        own.resumed ? std::strtoull(own.resumed->note(folder_note).c_str(), nullptr, 10) : now);
    const auto beside = [&](const std::filesystem::path& file) {
      return file.empty() ? "" : file.string() + ".parts/" + folder;
    };
    if (store.writes() || wishes.resume)
      inputs.store =
          stage_files(store, beside(o.checkpoint.path), beside(wishes.resume.value_or("")));
    if (wishes.host) {
      inputs.host = own_number();
      inputs.data = wishes.host->data;
      inputs.process_number = now;
      inputs.meet = [this](const actors::host_offer& offer) { return meet(offer); };
    }
    if (o.script.enabled())
      inputs.model = start_scripts(
          {inputs.start, actors::may_spill_parameters(o) && !own.server && !own.rules});
    own.split = std::make_shared<const actors::split_inputs>(std::move(inputs));

    state.ready = actors::prepare_split(o, own);
    state.ready.run.checkpoint_notes[folder_note] = folder;
    if (!own.resumed) check_tokens_of_start(start_notes, state.ready);
    cut_ = state.ready.run.checkpoint_notes["split.blocks"];
    if (met_) {
      met_->move_into(state.ready.run);
      state.host = met_->settings;
    }
    for (const auto& remark : state.ready.data.remarks) wishes.tell(run_news::kind::remark, remark);
    stages_ = std::static_pointer_cast<actors::running_split>(state.ready.run.split);
    state.show_metrics(std::make_shared<stage_metrics>(stages_));
  }

  [[nodiscard]] actors::setting_map fingerprints() const {
    return scripts_ ? scripts_->fingerprints() : actors::setting_map();
  }

  void start(actors::run_settings& settings) override { group_->interrupt = settings.interrupt; }

  void finish(run_result& result) override {
    const auto& o = state_.options;
    for (std::size_t i = 0; actors::pipelines_of(o) > 1 && i < actors::pipelines_of(o); ++i)
      result.groups.push_back({"pipeline " + std::to_string(i), i * o.split.parts, o.split.parts});
    if (const auto failure = group_->failure()) {
      result.stopped_by = stop_reason::node_failed;
      result.failure = failure->origin;
      state_.wishes.tell(run_news::kind::problem, failure->what());
      result.detail = "the script has failed; see above";
    } else if (scripts_ && !result.succeeded() && group_->is_cancelled()) {
      result.stopped_by = stop_reason::interrupted;
      result.detail.clear();
    }
    if (!result.succeeded()) group_->cancel();
    if (scripts_) release_scripts(result);
    if (state_.wishes.report) add_files(result);
  }

  void after_run(const run_result& result) override try {
    if (scripts_ && result.succeeded()) scripts_->finish();
  } catch (const std::runtime_error& error) {
    output_failure_ = std::string("the training is complete, but after it ") + error.what();
  }

  [[nodiscard]] std::string output_failure() const override { return output_failure_; }

 private:
  static constexpr auto folder_note = "split.folder";

  /// Before the model's files take their memory.
  void release_scripts(run_result& result) try {
    result.script_peak_rss_bytes = scripts_->peak_bytes();
    scripts_->release();
  } catch (const std::runtime_error&) {
    // The run has been cancelled, or `after_run` reports it.
  }

  [[nodiscard]] std::size_t own_number() const {
    const auto& hosts = state_.options.hosts.list;
    const auto found = std::ranges::find(hosts, state_.wishes.host->name, &host_options::name);
    if (found == hosts.end())
      throw invalid_swarm("--as", "hosts.list has no host '" + state_.wishes.host->name + "'");
    return static_cast<std::size_t>(found - hosts.begin());
  }

  std::shared_ptr<actors::split_model> start_scripts(actors::script_stage_options stages) {
    const auto& wishes = state_.wishes;
    group_->interrupt = wishes.interrupt;
    group_->on_warning = [&wishes](const std::string& text) {
      wishes.tell(run_news::kind::warning, text, {run_cause::code_warning});
    };
    const auto places = script_places(state_.options, wishes);
    return scripts_ = std::make_shared<actors::script_model>(
               state_.options, places, threads_of_script(places.size()), group_, std::move(stages));
  }

  std::map<std::size_t, actors::host_offer> meet(const actors::host_offer& own) {
    static const std::atomic<bool> never{false};
    const auto& wishes = state_.wishes;
    std::vector<std::uint8_t> content(messages::encoded_size(own));
    static_cast<void>(messages::encode(own, std::as_writable_bytes(std::span(content))));
    const auto show = [this](const actors::plan& place) {
      state_.show_metrics(std::make_shared<actors::host_metrics>(place.between_hosts));
    };
    auto flags = *wishes.host;
    flags.fingerprints = fingerprints();
    if (scripts_ && wishes.start_from) flags.start_fingerprint = notes_of_parts(wishes)["part_of"];
    if (scripts_ && !wishes.start_from &&
        !(state_.options.split.train && state_.options.script.train))
      flags.start_fingerprint = "the script's own";
    auto met = meet_as_host(
        flags, state_.options, wishes.on_news, show,
        [&](const auto& place, const auto& settings) -> notice_exchanger::result_type {
          auto all = actors::exchange_notices(
              place, settings, content, wishes.interrupt != nullptr ? *wishes.interrupt : never);
          if (!all)
            return messages::failure{host_error{{}, {}, all.error(), {run_cause::hosts_missing}}};
          return *std::move(all);
        });
    if (!met) throw_host_error(met.error());
    met_ = *std::move(met);
    std::map<std::size_t, actors::host_offer> offers;
    for (const auto& notice : met_->settings->notices->all) {
      auto offer = messages::decode<actors::host_offer>(std::as_bytes(std::span(notice.content)),
                                                        {4'096, 256});
      if (offer) offers[notice.host] = *std::move(offer);
    }
    return offers;
  }

  void add_files(const run_result& result) {
    auto& report = state_.report;
    for (const auto& [number, part] : stages_->take_parts()) {
      auto notes = number == 0 ? report.inputs : std::map<std::string, std::string>();
      notes.insert(
          {{"format", scripts_ ? "pt" : "starling"},
           {"name", result.name},
           {"part", std::to_string(number)},
           {"parts", std::to_string(state_.options.split.parts)},
           {"part_of", "run " + result.run_id + " after round " + std::to_string(part.round.value)},
           {"cut", cut_},
           {"part_hash", part.hash}});
      if (scripts_ && number == 0) {
        for (const auto& [name, content] : scripts_->files()) {
          notes["files"] += name + '/';
          report.beside_model[name] = content;
        }
        if (scripts_->files().empty()) notes["members"] = "python";
      }
      report.beside_model["part-" + std::to_string(number) + ".safetensors"] =
          optimizers::to_safetensors(part.values.values(), part.layout, notes);
    }
  }

  run_state& state_;
  std::shared_ptr<actors::script_group> group_ = std::make_shared<actors::script_group>();
  std::shared_ptr<actors::script_model> scripts_;
  std::optional<agreed_host> met_;
  std::string cut_;
  std::string output_failure_;
  std::shared_ptr<actors::running_split> stages_;
};

}  // namespace

void register_split(registry& into) {
  into.prepare_split = [](run_state& state, actors::plug_ins& own,
                          const checkpoint_store& store) -> std::unique_ptr<run_service> {
    auto service = std::make_unique<split_service>(state, own, store);
    own.fingerprints = service->fingerprints();
    if (auto why = own.resumed ? refuse_other_model(own.fingerprints, *own.resumed) : "";
        !why.empty())
      throw invalid_swarm("--resume", why, {run_cause::other_checkpoint});
    return service;
  };
}

}  // namespace starling::deploy
