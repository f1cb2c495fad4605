// A run whose nodes are scripts: their start, the model's files, and their end.

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <iostream>

#include "actors/core/compatibility/swarm_facts.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/workloads/process/process_answers.hpp"
#include "actors/workloads/script/script_fingerprints.hpp"
#include "actors/workloads/script/script_member_driver.hpp"
#include "actors/workloads/script/script_plug_ins.hpp"
#include "deploy/config/script_source.hpp"
#include "deploy/library/service/registry.hpp"
#include "deploy/library/start_exchange_driver.hpp"
#include "deploy/modules/scripts/script_places.hpp"
#include "deploy/modules/scripts/table_server_driver.hpp"
#include "deploy/report/privacy/privacy_report.hpp"
#include "optimizers/core/machine/cores_driver.hpp"

namespace starling::deploy {

namespace {

using actors::script_process;

/// A defence bounds honest sites with uneven data too, and that must not pass for the plain mean.
std::string bounded_figures_warning(const run_result& result) {
  double examples = 0, loss = 0;
  for (const auto& site : result.sites) {
    examples += static_cast<double>(site.examples);
    loss += static_cast<double>(site.examples) * site.joint_loss;
  }
  if (!result.adversaries.empty() ||
      !(std::abs(loss / examples - result.loss) > 0.01 * std::abs(result.loss)))
    return {};
  return "the defence has bounded the nodes' figures; if all are honest, the loss is " +
         std::to_string(loss / examples);
}

class scripts_service final : public run_service {
 public:
  scripts_service(const swarm_options& options, run_wishes& wishes, actors::plug_ins& own)
      : how_(options.script),
        has_earlier_defaults_(options.defaults.set != default_set::current),
        wishes_(wishes),
        places_(script_places(options, wishes)) {
    if (own.strategies || own.learner)
      throw invalid_swarm("script.file",
                          "the script does the training, so the run takes no clients");
    how_.file = source_of(how_).file();
    own = actors::plug_ins_of_scripts(std::move(own));
    own.strategies = [this](messages::node_id node) { return member_of(script_of(node)); };
    actors::plan_swarm(options, own, {});  // before any script has loaded its data
    group_ = new_group();
    for (std::size_t i = 0; i < places_.size() && how_.data.size() > 1; ++i) {
      wishes.tell(run_news::kind::remark, "node " + places_[i].at("number").dump() + " has " +
                                              places_[i].at("data_path").get<std::string>());
    }
    tables_.emplace(options, wishes, places_, group_);
    for (const auto& place : places_) scripts_.push_back({supervise(place, options.supervision)});
    if (wishes.host) wishes.host->data.clear();  // it is the scripts' to read
    try {
      agree_on_start(options);
      for (const auto& script : scripts_)
        script.supervisor->process()->ask_ahead(start_request(), start_.bytes);
      for (auto& script : scripts_) start(script, own);
    } catch (const std::exception&) {
      if (const auto first = group_->failure()) throw *first;  // such as an unreadable table
      throw;
    }
    own.lone_clients = [this](messages::node_id node) { return lone_member(node); };
    if (wishes.start_from) own.start_notes = modules().notes_of_model(*wishes.start_from);
    wishes.start_from.reset();
    wishes.report_files = [this,
                           others = std::move(wishes.report_files)](const run_result& result) {
      auto files = others ? others(result) : file_contents();
      files.merge(model_files(result));
      return files;
    };
  }

  void start(actors::run_settings& settings) override { group_->interrupt = settings.interrupt; }

  void finish(run_result& result) override {
    if (const auto failure = group_->failure()) {
      result.stopped_by = stop_reason::node_failed;
      const std::string text = failure->what();
      result.detail = text.substr(0, text.find(":\n"));
      if (result.detail != text) {  // a summary has one line for it
        std::cerr << text + '\n';
        result.detail += "; see above";
      }
      result.failure = failure->origin;
    }
    if (result.succeeded()) check_tables(result);
    if (!result.succeeded()) group_->cancel();
    for (const auto& script : scripts_)
      result.script_peak_rss_bytes += script.supervisor->process()->peak_bytes();
    report_restarts(result);
    if (auto text = bounded_figures_warning(result); !text.empty())
      result.warn(run_cause::result_warning, std::move(text));
  }

  /// One after the other, because they may all write the same file.
  void after_run(const run_result& result) override {
    for (std::size_t i = 0; i < scripts_.size() && !group_->is_cancelled(); ++i) {
      const auto own = std::ranges::find(
          result.personal, places_[i].at("number").get<std::uint32_t>(), &personal_result::node);
      const auto& model = own != result.personal.end() ? own->model : result.model;
      try {
        scripts_[i].supervisor->process()->ask({{"do", "end"}, {"parameters", model.size()}},
                                               model.bytes());
      } catch (const std::runtime_error& error) {
        if (output_failure_.empty())
          output_failure_ = std::string("the training is complete, but after it ") + error.what();
      }
    }
    for (const auto& script : scripts_) script.supervisor->process()->await_exit();
    scripts_.clear();
  }

  [[nodiscard]] std::string output_failure() const override { return output_failure_; }

 private:
  using file_contents = std::map<std::string, std::string>;

  /// A run that an earlier release has begun or signed ends as it would have.
  void check_tables(run_result& result) const {
    if (!tables_) return;
    for (auto& [key, text] : tables_->ignored_settings()) {
      if (has_earlier_defaults_) {
        result.warnings.push_back(
            attributed(result.causes, {run_cause::ignored_setting, key}, std::move(text)));
      } else if (result.succeeded()) {
        result.stopped_by = stop_reason::node_failed;
        result.detail = std::move(text);
        result.failure = {.cause = run_cause::bad_setting, .subject = key};
      }
    }
  }

  std::shared_ptr<actors::script_group> new_group() {
    auto group = std::make_shared<actors::script_group>();
    group->interrupt = wishes_.interrupt;
    group->on_warning = [this](const std::string& text) {
      constexpr std::size_t warnings_max = 64;
      const std::scoped_lock lock(mutex_);
      if (warnings_.size() == warnings_max || std::ranges::count(warnings_, text) > 0) return;
      warnings_.push_back(text);
      wishes_.tell(run_news::kind::warning, text, {run_cause::code_warning});
    };
    return group;
  }

  /// Without a node, only the package runs, to lay out the model and to write its files.
  std::shared_ptr<script_process> launch(const nlohmann::json& place,
                                         std::shared_ptr<actors::script_group> group) const {
    auto how = how_;
    if (place.at("has_node") != true) how.ranks = 1;
    return std::make_shared<script_process>(
        how, place, threads_of_script(places_.size() * how.ranks), std::move(group));
  }

  std::shared_ptr<actors::script_supervisor> supervise(const nlohmann::json& place,
                                                       const supervision_options& limits) {
    auto start_again = [this, place] {
      const auto& first = script_of({place.at("number").get<std::uint32_t>()});
      auto process = launch(place, group_);
      const auto got = process->try_to_ask(start_request(), start_.bytes);
      if (got.parameters.size() != initial_.size() || rows_in(got) != first.rows)
        process->refuse("before its restart, about its model or its rows");
      return process;
    };
    return std::make_shared<actors::script_supervisor>(
        launch(place, group_), group_,
        actors::script_supervisor::options{limits, how_.file, std::move(start_again)});
  }

  void report_restarts(run_result& result) const {
    for (std::size_t i = 0; i < scripts_.size(); ++i) {
      const auto past = scripts_[i].supervisor->past();
      if (past.restarts == 0) continue;
      result.restarts += past.restarts;
      result.warn(run_cause::node_failed,
                  "the script of node " + places_[i].at("number").dump() + " was restarted " +
                      (past.restarts == 1 ? "once" : std::to_string(past.restarts) + " times") +
                      (past.has_lost_state ? ", and has lost state that it had not saved" : ""));
    }
  }

  void agree_on_start(const swarm_options& options) {
    const auto own_start = [this] {
      return std::make_shared<const std::string>(
          scripts_[0].supervisor->process()->ask({{"do", "begin"}}).bytes);
    };
    auto own = own_start();
    start_ = {own, std::as_bytes(std::span(*own))};
    if (!wishes_.host) return;
    static const std::atomic<bool> never{false};
    auto agreed =
        exchange_start(options, *wishes_.host, start_,
                       wishes_.interrupt != nullptr ? *wishes_.interrupt : never, wishes_.on_news);
    wishes_.host->absent = std::move(agreed.absent);
    is_late_ = !agreed.parameters;
    if (agreed.parameters && agreed.parameters->size() > 0) start_ = *std::move(agreed.parameters);
    if (start_.size() > 0) return;
    // Nobody has told this host without nodes what the model is, so it asks the script after all.
    auto place = places_[0];
    place["has_node"] = true;
    own = std::make_shared<const std::string>(launch(place, group_)->ask({{"do", "begin"}}).bytes);
    start_ = {own, std::as_bytes(std::span(*own))};
  }

  [[nodiscard]] nlohmann::json start_request() const {
    return {{"do", "start"}, {"bytes", start_.size()}, {"late", is_late_}};
  }
  script_process::answer ask_to_start(script_process& process) const {
    return process.ask(start_request(), start_.bytes);
  }
  static std::uint64_t rows_in(const script_process::answer& started) {
    return started.said.value("rows", std::uint64_t{0});
  }

  void start(actors::started_script& script, actors::plug_ins& own) {
    const auto got = ask_to_start(*script.supervisor->process());
    script.rows = rows_in(got);
    script.evaluates = got.said.value("evaluates", false);
    script.trains = how_.train;
    if (!initial_.empty()) return;
    own.initial = initial_ = got.parameters;
    own.fingerprints = actors::fingerprints_in(got.said);
    const auto arrays = got.said.value("arrays", nlohmann::json());
    own.python_arrays = arrays.is_string() ? arrays.get<std::string>() : "[]";
    own.layout =
        actors::layout_in_answer(got.said.value("layout", nlohmann::json()), initial_.size());
    if (own.layout.empty()) script.supervisor->process()->refuse("its parameters and their layout");
    std::ranges::copy_if(own.layout, std::back_inserter(own.running_statistics),
                         [](const auto& block) { return block.observed; });
  }

  [[nodiscard]] std::size_t position_of(messages::node_id node) const {
    const auto position = node.value - places_[0].at("number").get<std::size_t>();
    if (position >= scripts_.size())
      throw invalid_swarm("script.file", "a running swarm of scripts cannot get more nodes");
    return position;
  }
  const actors::started_script& script_of(messages::node_id node) const {
    return scripts_[position_of(node)];
  }
  [[nodiscard]] std::unique_ptr<optimizers::strategy> member_of(
      actors::started_script script) const {
    return std::make_unique<actors::script_member>(std::move(script), initial_);
  }

  /// For `evaluation.alone`. It never gets past its loop, and its failure does not end the run.
  std::unique_ptr<optimizers::strategy> lone_member(messages::node_id node) {
    auto script = script_of(node);
    auto place = places_[position_of(node)];
    place["mu"] = 0;
    const auto group = new_group();
    script.supervisor = std::make_shared<actors::script_supervisor>(
        launch(place, group), group, actors::script_supervisor::options{});
    ask_to_start(*script.supervisor->process());
    return member_of(std::move(script));
  }

  static void add_files(script_process& process, const std::string& name,
                        const messages::tensor& model, nlohmann::json metadata,
                        file_contents& into) {
    const auto got = process.ask({{"do", "write"},
                                  {"name", name},
                                  {"metadata", std::move(metadata)},
                                  {"parameters", model.size()}},
                                 model.bytes());
    std::size_t offset = 0;
    for (const auto& file : got.said.at("files")) {
      const auto path = file.at("name").get<std::filesystem::path>();
      const bool is_of_model =
          path.extension() == ".safetensors" || path.string().ends_with("config.json");
      if (path != path.filename() || !is_of_model) process.refuse("the names of files");
      offset += (into[path] = got.bytes.substr(offset, file.at("size").get<std::size_t>())).size();
    }
  }

  static void add_models(script_process& process, const run_result& result, nlohmann::json metadata,
                         file_contents& into) {
    add_files(process, "model", result.model, metadata, into);
    if (!result.host_model) return;
    metadata["model_hash"] = result.host_model->hash;
    add_files(process, "host_model", result.host_model->parameters, std::move(metadata), into);
  }

  file_contents model_files(const run_result& result) {
    file_contents files;
    if (result.model.empty()) return files;
    nlohmann::json metadata{{"name", result.name}, {"model_hash", result.model_hash}};
    if (result.privacy) metadata.update(privacy_notes(*result.privacy));
    try {
      if (group_->is_cancelled()) {  // the scripts may be dead, or in the middle of a round
        auto place = places_[0];
        place.update({{"has_node", false}, {"start_from", nullptr}});
        const auto group = new_group();
        group->interrupt = nullptr;
        const auto writer = launch(place, group);
        ask_to_start(*writer);
        add_models(*writer, result, metadata, files);
        return files;
      }
      add_models(*scripts_[0].supervisor->process(), result, metadata, files);
      for (const auto& own : result.personal)
        add_files(*script_of({own.node}).supervisor->process(),
                  "personal-" + std::to_string(own.node), own.model, metadata, files);
    } catch (const std::runtime_error& error) {
      auto why =
          std::string("the model's file has no shapes or frozen weights, because ") + error.what();
      if (result.succeeded()) {
        output_failure_ = std::move(why);
      } else {
        wishes_.tell(run_news::kind::problem, why, {run_cause::write_failed});
      }
    }
    return files;
  }

  script_options how_;
  bool has_earlier_defaults_;
  std::string output_failure_;
  run_wishes& wishes_;
  std::vector<nlohmann::json> places_;
  std::mutex mutex_;
  std::vector<std::string> warnings_;  // guarded by mutex_
  std::shared_ptr<actors::script_group> group_;
  std::optional<table_server> tables_;
  std::vector<actors::started_script> scripts_;  ///< As `places_`.
  actors::payload start_;  ///< The first node's model, in the package's format.
  bool is_late_ = false;   ///< The other hosts are running already.
  messages::tensor initial_;
};

}  // namespace

void register_scripts(registry& into) {
  into.start_scripts = [](const swarm_options& options, run_wishes& wishes,
                          actors::plug_ins& own) -> std::unique_ptr<run_service> {
    return std::make_unique<scripts_service>(options, wishes, own);
  };
}

}  // namespace starling::deploy
