#include <algorithm>

#include "deploy/server/federation/site/run_process_driver.hpp"
#include "deploy/server/federation/site/site_driver.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/text/printable.hpp"

namespace starling::deploy::federation {

json site::row_of(const local_run& run) {
  json row{
      {"id", run.order.id},       {"name", run.plan.label},    {"researcher", run.plan.researcher},
      {"kind", run.plan.kind},    {"state", run.status.state}, {"reason", run.status.reason},
      {"round", run.status.round}};
  if (run.status.state == "pending" && run.review)
    row.update({{"disclosure", run.review->disclosure}, {"needs", run.review->needs}});
  return row;
}

void site::take_order(const run_order& order) {
  require(messages::is_lowercase_hex(order.id, 40), "a run's id is invalid");
  if (!order.is_active() ||
      (!order.sites.empty() && std::ranges::count(order.sites, self_.name) == 0))
    return forget(order.id);
  require(runs_.contains(order.id) || runs_.size() < active_runs_max, "there are too many runs");
  reload();
  auto& run = runs_[order.id];
  if (run.order.plan != order.plan) run.review.reset();
  if (run.order.attempt != order.attempt || order.state != "running" || !run.review) {
    halt(run);
    run.status = {};
  }
  run.order = order;
  run.status.id.clear();  // so that it is sent, even if it has not changed
  reconcile(run);
}

void site::forget(const std::string& id) {
  if (!runs_.contains(id)) return;
  auto& run = runs_.at(id);
  halt(run);
  if (const auto& state = run.status.state;
      state == "pending" || state == "ready" || state == "running")
    report(run, "stopped");
  std::erase_if(outbox_, [&](const json& one) {
    return one.contains("status") && one.at("status").at("id") == id;
  });
  std::erase_if(ended_, [&](const json& row) { return row.at("id") == id; });
  ended_.push_front(row_of(run));
  if (ended_.size() > 20) ended_.pop_back();
  runs_.erase(id);
}

void site::reconsider_all() {
  for (auto& entry : runs_) {
    entry.second.review.reset();
    reconcile(entry.second);
  }
}

void site::report(local_run& run, const std::string& state, const std::string& reason) {
  auto& status = run.status;
  const bool is_news = status.state != state || status.reason != reason;
  if (!is_news && !status.id.empty()) return;
  status.id = run.order.id;
  status.attempt = run.order.attempt;
  status.state = state;
  status.reason = reason;
  status.approval =
      state == "ready" || state == "finished"
          ? signed_json("approval 1", {{"plan", status.id}, {"direct", direct_address_}},
                        *self_.key)
          : json();
  outbox_.push_back({{"status", status}});
  if (!is_news) return;
  if (state == "denied") ++rejected_;
  log_(status.id, status.round,
       (state == "denied" || state == "failed" ? "warning: run " : "run ") + short_id(status.id) +
           ": " + state + (reason.empty() ? "" : ": " + reason));
}

void site::reconcile(local_run& run) try {
  const auto& id = run.order.id;
  run.retry = false;
  if (!file_problem_.empty() && !run.supervisor.joinable())
    return report(run, "pending", "its site.yaml has an error");
  if (!run.review) {
    run.plan = run_plan::read(run.order.plan);
    require(run.plan.id == id, "the plan is not the one that the run's id stands for");
    run.review = review_plan(run.plan, known_, [&] {
      const auto& files = run.plan.files;
      const auto folder = self_.folder / "runs" / id / "files";
      if (!files.empty()) hub_client(self_).download(files, folder);
      return files.empty() || run.plan.has_code() ? "" : read_file(folder / files.begin()->first);
    });
  }
  if (const auto denial = self_.folder / "denied" / id; fs::exists(denial))
    throw std::invalid_argument("its data steward has denied it: " + read_file(denial));
  if (std::ranges::all_of(run.review->needs, [this](const auto& need) {
        return fs::exists(self_.folder / "approved" / need);
      }))
    return follow_order(run);
  halt(run);
  report(run, "pending", "awaits approval");
} catch (const std::exception& error) {
  run.retry = is_temporary(error);
  if (run.retry) return;
  halt(run);
  report(run, "denied", messages::printable(error.what()).substr(0, 1000));
}

void site::follow_order(local_run& run) {
  const auto folder = self_.folder / "runs" / run.plan.id;
  if (run.supervisor.joinable()) {
    run.plan.require_members(known_.members, run.order.sites);
    return report(run, run.status.state, run.status.reason);
  }
  if (fs::exists(folder / "result.json")) {
    log_(run.plan.id, 0,
         "warning: run " + short_id(run.plan.id) + " has finished here, and does not run again");
    return supervise_in_thread(run);
  }
  require(fs::exists(known_.file.datasets.at(run.plan.dataset).path),
          "the file of its data set is missing");
  if (run.review->epsilon > 0 && !fs::exists(folder / "run.json")) {
    const auto& privacy = offer_.datasets.at(run.plan.dataset);
    std::vector<double> others{privacy.spent};
    for (const auto& entry : runs_) {
      const auto& other = entry.second;
      if (other.status.state == "running" && other.review && other.plan.dataset == run.plan.dataset)
        others.push_back(other.review->epsilon);
    }
    review_budget(run.review->epsilon, others, privacy.budget);
  }
  run.order.state == "running" ? start(run) : report(run, "ready");
}

void site::start(local_run& run) {
  const auto file = self_.folder / "runs" / run.plan.id / "run.json";
  const auto earlier = read_json(file);
  review_start(run.plan, run.order, known_, earlier.value("sites", names()));
  if (earlier.value("attempt", json()) == run.order.attempt)
    return report(run, "failed", "it was interrupted here");
  const int starts = earlier.value("starts", 0) + 1;
  require(starts <= (run.plan.trains_in_swarm() ? 1000 : 10),
          "it has been started too often for one approval");
  const auto busy = std::ranges::count_if(runs_, [](const auto& one) {
    return one.second.links && one.second.status.state == "running";
  });
  run.retry = static_cast<std::size_t>(busy) >= known_.file.policy.parallel_runs;
  if (run.retry) return report(run, "ready");
  write_file(file, as_text({{"plan", run.order.plan},
                            {"disclosure", run.review->disclosure},
                            {"sites", run.order.sites},
                            {"attempt", run.order.attempt},
                            {"starts", starts}}));
  if (!run.review->needs.empty()) pin_members();
  run.links = std::make_shared<run_links>(self_, run.plan, run.order);
  {
    const std::scoped_lock lock(mutex_);
    std::erase_if(admitted_, [](const auto& one) { return one.second.expired(); });
    for (const auto& other : run.order.sites)
      admitted_[{run.plan.id, run.plan.peers.at(other)}] = run.links;
  }
  supervise_in_thread(run);
}

void site::supervise_in_thread(local_run& run) {
  const auto on_status = [this, id = run.plan.id,
                          process = run.process = ++processes_](const run_status& status) {
    post([this, id, process, status] {
      if (!runs_.contains(id) || runs_.at(id).process != process) return;
      auto& current = runs_.at(id);
      current.status.state = std::exchange(current.status, status).state;
      report(current, status.state, status.reason);
      if (status.state != "running" &&
          (current.plan.kind == "statistics" || current.plan.settings.contains("privacy.epsilon")))
        send_offer();
    });
  };
  const run_task task{self_,    known_.file.policy, known_.file.datasets.at(run.plan.dataset),
                      run.plan, run.order.sites,    run.links ? run.links->addresses() : names()};
  run.supervisor = std::jthread(supervise, task, on_status, log_);
  report(run, "running");
}

void site::halt(local_run& run) {
  const bool has_spent =
      run.links && run.status.state == "running" && run.plan.settings.contains("privacy.epsilon");
  run.process = 0;
  run.supervisor = {};
  run.links.reset();
  if (has_spent) send_offer();
}

}  // namespace starling::deploy::federation
