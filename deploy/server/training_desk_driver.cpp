#include "deploy/server/training_desk_driver.hpp"

#include "actors/privacy/default_ledger_driver.hpp"
#include "aggregation/catalogue/rules.hpp"
#include "deploy/config/key.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/state/unfinished_run.hpp"
#include "deploy/library/whole_run.hpp"
#include "messages/threads/thread_driver.hpp"
#include "optimizers/core/machine/memory.hpp"

namespace starling::deploy {

namespace {

/// Whoever may ask for a training may not have files read or written, or programs run.
override_value requested_override(const std::string& path, const web_json& value) {
  const key* one = find_key(path);
  if (one == nullptr) {
    const auto near = nearest_key(path.substr(0, 100));
    throw http_error(400, "invalid",
                     path.substr(0, 100) + ": unknown key" +
                         (near.empty() ? "" : "; did you mean " + near + '?'));
  }
  if (!one->is_set_by(set_by::request)) {
    const bool by_section =
        !one->is_place() && (one->section == "privacy" || one->section == "compliance");
    throw http_error(403, "not_settable",
                     path + ": " +
                         (by_section ? one->section + " is" : "paths, programs and addresses are") +
                         " set in the file alone");
  }
  return {path, value.is_string() ? value.get<std::string>() : as_text(value), "set " + path};
}

/// The place is no part of the configuration whose hash a server stores, unless `every` is set.
swarm_options saving_in(swarm_options options, const std::filesystem::path& folder) {
  if (options.checkpoint.automatic && options.checkpoint.path.empty())
    options.checkpoint.path = folder / "checkpoint";
  return options;
}

/// Joins the ledger in the server's folder with that of the data. Throws: invalid_swarm.
actors::plug_ins served_plug_ins(const swarm_options& options,
                                 const std::filesystem::path& folder) {
  actors::plug_ins own;
  if (options.privacy.ledger != folder / "privacy.ledger") return own;
  const auto opened =
      actors::open_default_ledger(options, {.data = actors::identity_of_data(options, own),
                                            .own = options.privacy.ledger,
                                            .always_keeps_own = true});
  if (!opened) throw invalid_swarm("privacy.ledger", opened.error());
  own.ledger = opened->store;
  return own;
}

/// The round of the checkpoint at this swarm's path, if the training can go on from it.
std::optional<std::uint64_t> resumable_round(const swarm_options& given) {
  const auto options = as_begun(given, {}, {.resume = given.checkpoint.path});
  const auto store = checkpoint_store::of(options);
  if (!store || !store->writes()) return std::nullopt;
  const auto last = store->read(options.checkpoint.path);
  if (!last || last->round.value >= options.rounds.max) return std::nullopt;
  return last->round.value;
}

}  // namespace

swarm_file training_desk::read_file(const web_json& sets) const {
  auto overrides = what_.overrides;
  for (const auto& [path, value] : sets.get<web_json::object_t>())
    overrides.push_back(requested_override(path, value));
  auto file = read_swarm_file(what_.file, overrides);
  if (!file) throw http_error(400, "invalid", to_string(file.error()));
  if (const auto& asked = file->options.compliance; asked.encrypt || asked.retention_days > 0) {
    const auto* name = asked.encrypt ? "compliance.encrypt" : "compliance.retention_days";
    const auto why = error_at(*file, name,
                              "a server keeps and serves the results of its training; "
                              "use `starling run`");
    throw http_error(400, "invalid", to_string(why));
  }
  auto& checkpoint = file->options.checkpoint;
  if (checkpoint.every > 0 && checkpoint.path.empty())
    checkpoint.path = what_.folder / "checkpoint";
  auto& privacy = file->options.privacy;
  if (privacy.enabled() && !privacy.danger_seeded_noise && privacy.ledger.empty()) {
    privacy.ledger = what_.folder / "privacy.ledger";  // all trainings share one budget
  }
  return *std::move(file);
}

void training_desk::start(const web_json& sets) {
  const std::scoped_lock lock(mutex_);
  if (what_.file.empty()) throw http_error(409, "no_file", "it was started without a swarm file");
  if (running_)
    throw http_error(409, "running", "a training runs; stop it, or submit the next as a job");
  if (trainer_.joinable()) trainer_.join();
  const auto file = read_file(sets);
  // The file may be valid only with `sets`; a restart then has nothing to compare with.
  const bool alone = static_cast<bool>(read_swarm_file(what_.file, what_.overrides));
  const auto own = alone ? configuration_hash(read_file(web_json::object()).options) : "";
  launch(file, {own, sets}, false);
}

void training_desk::resume() {
  const std::scoped_lock lock(mutex_);
  const auto own = read_file(web_json::object());
  const auto configuration = configuration_hash(own.options);
  const auto last = training_record::read(what_.folder, own.options);
  const auto file = read_file(last.set);
  if (last.finished && serve_finished(file.options)) return;
  const auto round = resumable_round(saving_in(file.options, what_.folder));
  if (!round) return launch(own, {configuration}, false);
  tell(run_news::kind::remark,
       "resumes its training after round " + std::to_string(*round) +
           (last.set.empty() ? "" : ", as it was requested with " + as_text(last.set)));
  launch(file, {last.configuration, last.set, last.rule}, true);
}

bool training_desk::serve_finished(const swarm_options& options) {
  const auto report = read_finished_training(what_.folder);
  if (!report) return false;
  site_.begun(options, *report);
  for (const auto& round : report->result.per_round) site_.closed(round);
  site_.ended(report->result);
  tell(run_news::kind::remark, "serves the finished training in " + what_.folder.string() +
                                   "; POST /api/v1/training starts another");
  return true;
}

void training_desk::launch(const swarm_file& file, training_record record, bool resumes) {
  auto wishes = what_.wishes;
  wishes.on_model = [this](const messages::tensor& model) { site_.has_model(model); };
  wishes.report = what_.folder.string();
  wishes.unlisted_files = {"training.json"};
  const auto options = saving_in(file.options, what_.folder);
  if (resumes) wishes.resume = options.checkpoint.path;
  wishes.restart = !resumes;
  std::error_code reported_below;
  std::filesystem::create_directories(what_.folder, reported_below);
  std::unique_ptr<whole_run> all;
  try {
    all = std::make_unique<whole_run>(options, served_plug_ins(options, what_.folder),
                                      std::move(wishes));
  } catch (const invalid_swarm& e) {
    throw http_error(400, "invalid", to_string(error_at(file, e.key(), e.what())));
  }
  belief_ = file.options.aggregation;
  control_.attach(all->ready().run.live);
  if (!record.rule.empty()) change_rule(record.rule);
  update_record([&record](training_record& saved) { saved = std::move(record); });
  site_.begun(all->options(), all->described());
  stopping_ = false;
  running_ = true;
  const auto on_failure = [this](const std::exception_ptr& problem) {
    running_ = false;
    tell(run_news::kind::problem, messages::text_of(problem));
    return messages::after_failure::end;
  };
  try {
    trainer_ = messages::start_thread(on_failure, [this, all = std::move(all)] { train(*all); });
  } catch (const std::system_error&) {
    running_ = false;
    throw;
  }
}

void training_desk::train(whole_run& all) {
  actors::run_settings settings;
  settings.threads = what_.threads;
  settings.interrupt = &stopping_;
  settings.on_round = [this](const round_report& round) { site_.closed(round); };
  run_result result;
  try {
    result = all.run(std::move(settings)).result;
    result.detail += all.write_reputations();
    if (result.succeeded()) {
      const auto written = all.write_report();
      if (!written) tell(run_news::kind::problem, written.error());
      update_record(
          [&written](training_record& saved) { saved.finished = static_cast<bool>(written); });
    }
  } catch (const std::exception& e) {
    result.stopped_by = stop_reason::node_failed;
    result.detail = optimizers::failure_text(e);
  }
  if (!result.succeeded() && result.stopped_by != stop_reason::interrupted)
    tell(run_news::kind::problem, "the training has failed: " + result.detail);
  running_ = false;
  site_.ended(result);
}

void training_desk::update_record(const std::function<void(training_record&)>& change) {
  const std::scoped_lock lock(record_mutex_);
  change(record_);
  tell(run_news::kind::problem, record_.write(what_.folder));
}

void training_desk::tell(run_news::kind what, const std::string& text) const {
  if (what_.wishes.on_news && !text.empty()) what_.wishes.on_news({what, text});
}

std::uint64_t training_desk::change_rule(const web_json& said) {
  const auto liars = said.value("byzantine", aggregation::byzantine_max(belief_.rule));
  if (liars > 10'000'000) throw http_error(400, "invalid", "byzantine: 0 … 10000000");
  const auto rule = aggregation::rule_options_by_name(said.value("rule", ""), liars);
  if (!rule) throw http_error(400, "invalid", rule.error());
  auto next = belief_;
  next.rule = *rule;
  if (said.contains("byzantine")) next.byzantine_ratio = 0;
  const auto from = control_.change(next);
  if (!from) throw http_error(400, "invalid", from.error());
  belief_ = std::move(next);
  return *from;
}

http_response training_desk::change(const web_json& said) {
  expect_keys(said, {"rule", "byzantine"});
  const std::scoped_lock lock(mutex_);
  if (!running_) throw http_error(409, "not_running", "no training runs");
  const auto from = change_rule(said);
  update_record([&said](training_record& saved) { saved.rule.update(said); });
  return json_answer({{"from_round", from}});
}

void training_desk::stop() {
  const std::scoped_lock lock(mutex_);
  stopping_ = true;
  if (trainer_.joinable()) trainer_.join();
}

std::vector<http_route> training_desk::routes() {
  const auto begin = [this](const http_request& asked, const auto&) {
    const auto said = parse_object(asked.body.empty() ? "{}" : asked.body);
    expect_keys(said, {"set"});
    start(said.value("set", web_json::object()));
    return http_response{202, "{}\n"};
  };
  const auto patch = [this](const http_request& asked, const auto&) {
    return change(parse_object(asked.body));
  };
  const auto end = [this](const auto&...) {
    stop();
    return http_response{200, "{}\n"};
  };
  const transports::http_pool pool{"training", 1};  // `mutex_` admits one at a time anyway
  return {{.method = "POST", .path = "/api/v1/training", .handler = begin, .pool = pool},
          {.method = "PATCH", .path = "/api/v1/training", .handler = patch, .pool = pool},
          {.method = "DELETE", .path = "/api/v1/training", .handler = end, .pool = pool}};
}

}  // namespace starling::deploy
