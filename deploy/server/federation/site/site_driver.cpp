#include "deploy/server/federation/site/site_driver.hpp"

#include <algorithm>

#include <malloc.h>

#include "actors/jobs/worker/runtime/remote_worker_driver.hpp"
#include "deploy/server/federation/client/confirmation_driver.hpp"
#include "deploy/server/federation/site/model_origin_driver.hpp"
#include "deploy/server/federation/site/retention_driver.hpp"
#include "deploy/server/federation/site/sandbox_driver.hpp"
#include "deploy/server/federation/site/site_data_driver.hpp"
#include "deploy/server/federation/site/steward_driver.hpp"
#include "deploy/server/federation/site/working_folder_driver.hpp"
#include "messages/codec/decode.hpp"
#include "messages/text/printable.hpp"
#include "messages/threads/thread_driver.hpp"
#include "messages/types/attributed_error.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy::federation {

site::site(member self, log_function log)
    : self_(std::move(self)),
      log_(std::move(log)),
      record_(self_, site_record::user::server),
      watch_(self_, log_),
      view_(site_offer()),
      known_(watch_.view(self_.stored_roster())),
      acceptor_([this](const json& request, const auto& channel) {
        const auto run = hosted(request.value("run", ""));
        require(run && request.at("to") == self_.name &&
                    std::ranges::any_of(run->task.sites,
                                        [&](const auto& one) {
                                          return request.at("signer") ==
                                                 run->task.plan.peers.at(one);
                                        }),
                "no such run");
        return run->links->accept(channel);
      }),
      sessions_(self_.for_links()) {
  view_.update({{"name", self_.name}, {"connected", false}, {"runs", json::array()}});
  if (const auto& address = known_->file.direct; !address.empty())
    direct_.emplace(address, actors::peer_listen_options(), acceptor_.callback(), link_path);
  auto stored = read_site_folder(self_, known_->file, record_);
  watch_.accept_members(stored.history.decisions());
  service_.emplace(std::move(stored), sessions_, static_cast<site_environment&>(*this));
}

site::~site() {
  worker_ends_ = is_ending_ = true;
  sessions_.stop();  // first, so that the hub takes the end of the hosts for an interruption
  std::unique_lock lock(mutex_);
  for (const auto& entry : hosted_) entry.second->stop = true;
  lock.unlock();
  service_.reset();
  write_record();
}

json site::view() {
  const std::scoped_lock lock(mutex_);
  return view_;
}

site_decisions site::decisions() try {
  record_.follow();
  return record_.decisions();
} catch (const std::runtime_error&) {
  return record_.decisions();
}

void site::show(json view) {
  const std::scoped_lock lock(mutex_);
  if (view.at("connected") == true) connection_problem_.clear();
  view_ = std::move(view);
}

void site::connect() {
  redial_at_ = messages::time_point::max();
  sessions_.connect(self_.for_links(), [this](const actors::connect_report& report) {
    if (report.what == actors::connect_report::kind::gave_up)
      redial_at_ = transports::now() + std::chrono::seconds(10);
    const std::scoped_lock lock(mutex_);
    if (!report.text.empty() && std::exchange(connection_problem_, report.text) != report.text)
      log_("", 0, "warning: " + report.text);
  });
}

void site::serve(const std::function<bool()>& stop) {
  for (; !stop(); std::this_thread::sleep_for(std::chrono::milliseconds(100))) {
    if (transports::now() > redial_at_.load()) connect();
    acceptor_.expire();
    if (worker_is_due_.exchange(false)) run_worker();
    std::unique_lock lock(mutex_);
    const auto all = hosted_;  // links are closed without the lock, which their thread may need
    std::erase_if(hosted_, [](const auto& one) {
      return transports::now() > one.second->links_needed_until.load();
    });
    lock.unlock();
  }
}

void site::run_worker() {
  std::unique_lock lock(mutex_);
  const auto text = worker_invitation_;
  const auto policy = known_->file.policy;
  lock.unlock();
  const bool wanted = !text.empty() && std::ranges::count(policy.allow, "jobs") > 0;
  if (wanted != worker_ends_) return;
  worker_ends_ = true;
  worker_ = {};
  if (!wanted) return;
  const auto log = [this](const std::string& line) { log_("", 0, line); };
  worker_ends_ = false;
  const auto on_failure = [this, log](const std::exception_ptr& problem) {
    worker_ends_ = true;
    log(std::string("starling: jobs: ") + messages::text_of(problem));
    return messages::after_failure::end;
  };
  const auto work = [this, text, memory_mb = policy.memory_mb, log] {
    const auto bytes = from_base64(text);
    const auto invitation =
        messages::decode<messages::peer_invitation>(std::as_bytes(std::span(bytes)));
    require(static_cast<bool>(invitation), "the invitation for jobs is invalid");
    actors::run_remote_worker({.process = {.name = self_.name, .memory_mb = memory_mb, .log = log},
                               .urls = {self_.url},
                               .authority = self_.ca_file(),
                               .identity = self_.key,
                               .signer = messages::octets_from_hex<messages::peer_id>(self_.hub),
                               .invitation = *invitation},
                              worker_ends_);
    worker_ends_ = true;
  };
  worker_ = messages::start_thread(on_failure, work);
}

bool site::write_record() try {
  record_.follow();
  if (!unrecorded_.empty()) record_.append(unrecorded_);
  unrecorded_.clear();
  record_problem_.clear();
  return true;
} catch (const std::runtime_error& error) {
  record_problem_ = error.what();
  return false;
}

run_files site::files_of(const std::string& run) {
  const std::scoped_lock lock(mutex_);
  return {self_.folder / "runs" / run, cipher_};
}

std::optional<site_events::record_grown> site::changed_record() {
  unconfirmed_ = confirmation_requests(self_.folder);
  write_record();
  auto grown = record_.news();
  if (grown && !grown->entries.empty()) watch_.accept_members(record_.decisions());
  return grown;
}

std::optional<folder_state> site::changed_folder(const roster& members, bool at_once) {
  auto state = watch_.changed(members, at_once, record_problem_);
  auto known = watch_.view(members);
  const std::scoped_lock lock(mutex_);
  cipher_ = watch_.cipher();
  if (std::exchange(known_, known) != known) worker_is_due_ = true;
  return state;
}

void site::confirm_folder() {
  if (record_problem_.empty()) confirm(unconfirmed_);
}

std::shared_ptr<site::hosted_run> site::hosted(const std::string& run) {
  const std::scoped_lock lock(mutex_);
  return hosted_.contains(run) ? hosted_.at(run) : nullptr;
}

void site::prepare(const site_effects::start_host& order) {
  auto run = std::make_shared<hosted_run>();
  run->links = std::make_shared<run_links>(self_.for_links(), order.plan, order.order);
  run->task = {self_,
               known_->file.policy.for_project(order.plan.project),
               known_->file.datasets.at(order.plan.dataset),
               order.plan,
               order.order.sites,
               run->links->addresses(),
               known_->file,
               order.smallest_cell};
  const std::scoped_lock lock(mutex_);
  run->stop = is_ending_.load();
  hosted_[order.plan.id].swap(run);
}

std::optional<site_event> site::carry_out(const site_effect& effect, const roster& members) {
  const auto* file = std::get_if<site_effects::store_file>(&effect);
  const auto* host = std::get_if<site_effects::start_host>(&effect);
  if (const auto* recorded = std::get_if<site_effects::record>(&effect)) {
    unrecorded_.push_back(recorded->entry);
    return std::nullopt;
  }
  const bool is_recorded = unrecorded_.empty() || write_record();
  if (host != nullptr && !is_recorded)
    return site_events::task_failed{host->task, record_problem_, false, run_cause::write_failed};
  try {
    if (file != nullptr) {
      write_file(self_.folder / file->path, file->content);
      return site_events::file_stored{file->path, {}};
    }
    if (host != nullptr) prepare(*host);
    if (const auto* send = std::get_if<site_effects::send>(&effect)) {
      sessions_.send({send->session},
                     released_form(is_recorded ? send->message : without_figures(send->message)));
    } else if (const auto* line = std::get_if<site_effects::log>(&effect)) {
      log_(line->run, line->round, log_prefix(line->severity) + line->text);
    } else if (const auto* deleted = std::get_if<site_effects::erase_run>(&effect)) {
      erase_run(self_, record_.decisions(), deleted->run);
      if (is_recorded) return site_events::run_erased{deleted->run};
    } else if (const auto* stop = std::get_if<site_effects::stop_host>(&effect)) {
      if (const auto run = hosted(stop->task.run)) run->stop = true;
    } else if (const auto* link = std::get_if<site_effects::answer_link>(&effect)) {
      if (const auto run = hosted(link->link.run)) run->links->answer(link->link.link);
    } else if (const auto* taken = std::get_if<site_effects::take_invitation>(&effect)) {
      const std::scoped_lock lock(mutex_);
      worker_invitation_ = taken->invitation;
      worker_is_due_ = true;
    } else if (std::holds_alternative<site_effects::review>(effect)) {
      auto known = watch_.view(members);
      const std::scoped_lock lock(mutex_);
      known_ = std::move(known);
    }
  } catch (const std::exception& error) {
    if (file != nullptr) return site_events::file_stored{file->path, error.what()};
    if (host != nullptr)
      return site_events::task_failed{host->task, error.what(), false, run_cause::bad_setting};
    log_("", 0, "starling: " + messages::printable(error.what()));
  }
  return std::nullopt;
}

std::optional<table_facts> site::facts_of(const site_dataset& data, const site_rules& rules) {
  std::error_code missing;
  const auto changed = fs::last_write_time(data.path, missing);
  // A query's answer may change without its file, so nothing is kept for longer than a minute.
  const auto version = as_text(
      {changed.time_since_epoch().count(), fs::file_size(data.path, missing), data.format,
       data.kind, data.variables, rules.smallest_cell, rules.statistics_cell, wall_now() / 60'000});
  std::unique_lock lock(mutex_);
  if (tables_[data.path].first == version) return tables_[data.path].second;
  lock.unlock();
  auto facts = facts_of_table(data, rules);
  lock.lock();
  tables_[data.path] = {version, facts};
  return facts;
}

site_events::reviewed site::review(const site_effects::review& asked) {
  std::unique_lock lock(mutex_);
  const auto known = known_;
  lock.unlock();
  const auto& plan = asked.plan;
  const auto folder = self_.folder / "runs" / plan.id;
  const auto fetch_files = [&] {
    if (!plan.files.empty()) hub_client(self_).download(plan.files, folder / "files");
    return plan.files.empty() || plan.has_code() || plan.kind == run_kind::training
               ? ""
               : read_file(folder / "files" / plan.files.begin()->first);
  };
  site_events::reviewed done{asked.task, {}, read_json(folder / "run.json")};
  done.has_report = plan.trains_in_swarm() && !done.earlier.sites.empty() &&
                    !fs::exists(folder / "result.json") && has_finished_report(files_of(plan.id));
  submitted_notes notes;
  done.review = review_plan(
      plan, *known,
      {.files = fetch_files,
       .model_inputs =
           [&] {
             notes = notes_of_plan(folder.parent_path(), plan);
             return inputs_of_model(notes);
           },
       .table = [&] { return facts_of(known->file.datasets.at(plan.dataset), known->file.policy); },
       .starts_from_own_result = result_behind(self_, plan).has_value(),
       .has_begun = done.earlier.starts > 0});
  review_schema(plan, notes, known->file.datasets.at(plan.dataset));
  for (auto& column : columns_of_model(notes))
    done.review.terms.subjects.push_back(std::move(column));
  for (auto& module : imports_of_plan(plan, folder.parent_path() / plan.id / "files"))
    done.review.terms.subjects.push_back(std::move(module));
  try {
    if (done.review.is_isolated) sandbox(self_.folder, known->file, plan.dataset).try_data();
  } catch (const std::exception& error) {
    log_(plan.id, 0, "warning: code cannot be isolated: " + messages::printable(error.what()));
    throw std::invalid_argument(
        "it requires isolation, which does not work there; `starling site check` names the remedy");
  }
  return done;
}

site_event site::perform(const site_effect& task,
                         const std::function<void(site_event)>& on_progress) {
  task_id id;
  auto cause = run_cause::write_failed;
  try {
    if (const auto* asked = std::get_if<site_effects::review>(&task)) {
      id = asked->task;
      return is_ending_ ? site_event(site_events::task_failed{id, {}, true}) : review(*asked);
    }
    if (const auto* order = std::get_if<site_effects::start_host>(&task)) {
      id = order->task;
      cause = run_cause::bad_setting;
      const auto run = hosted(id.run);
      const std::shared_ptr<void> at_end(nullptr, [&](void*) {
        run->links_needed_until = transports::now() + std::chrono::seconds(run->stop ? 0 : 10);
        ::malloc_trim(0);  // each task's thread leaves free memory in its arena
      });
      return run_host(run->task, files_of(id.run), *order, run->stop, on_progress);
    }
    if (const auto* finished = std::get_if<site_effects::read_report>(&task)) {
      id = finished->task;
      return read_finished_host(files_of(id.run), finished->plan.kind, id);
    }
    if (const auto* released = std::get_if<site_effects::store_result>(&task)) {
      id = released->task;
      return site_events::result_stored{id,
                                        store_result(self_, files_of(id.run), record_, *released)};
    }
    id = std::get<site_effects::upload_result>(task).task;
    if (is_ending_) return site_events::task_failed{id, {}, true};
    const auto folder = self_.folder / "runs" / id.run;
    auto document = read_json(folder / "result.json");
    hub_client hub(self_);
    for (const auto& file : verified_json("site result 1", document).at("files").get<file_list>())
      hub.upload(files_of(id.run).read("release/" + file.first));
    return site_events::result_uploaded{id, read_json(folder / "run.json").at("plan"),
                                        std::move(document)};
  } catch (const std::exception& error) {
    const auto known = attribution_of(error, cause).cause;
    return site_events::task_failed{id, error.what(), is_temporary(error), known};
  }
}

}  // namespace starling::deploy::federation
