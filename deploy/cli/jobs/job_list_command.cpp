#include "deploy/cli/jobs/job_list_command.hpp"

#include <iomanip>
#include <iostream>
#include <sstream>

#include "actors/jobs/format/json_text.hpp"
#include "deploy/jobs/job_client_driver.hpp"
#include "deploy/report/figures/text_table.hpp"

namespace starling::deploy {

namespace {

std::string json_line(const job_summary& job) {
  actors::json_value object{
      {"id", job.id},       {"status", job.status},         {"kind", job.kind},
      {"items", job.items}, {"items_done", job.items_done}, {"seconds", job.seconds}};
  if (!job.reason.empty()) object["reason"] = job.reason;
  return actors::as_text(object) + '\n';
}

std::vector<std::string> table_row(const job_summary& job) {
  std::ostringstream seconds;
  seconds << std::fixed << std::setprecision(1) << job.seconds;
  const auto items = std::to_string(job.items_done) + '/' + std::to_string(job.items);
  return {job.id, job.status, job.kind, items, seconds.str(), job.reason};
}

}  // namespace

void add_list_flags(CLI::App& command, job_list_flags& into) {
  command.add_option("--status", into.status, "List only the jobs with this status")
      ->check(one_word_of({"awaiting_telemetry", "partial", "completed", "failed", "cancelled"}))
      ->type_name("STATUS");
  add_count(command, "--limit", into.limit, "Maximum number of jobs to list", 1, 1000);
  command.add_flag("--json", into.json, "Print one JSON object per job instead of a table");
}

void print_job_list(job_client& client, const job_list_flags& flags) {
  const auto jobs = client.list(flags.status, flags.limit);
  if (flags.json) {
    for (const auto& job : jobs) std::cout << json_line(job);
  } else {
    std::vector<std::vector<std::string>> rows{
        {"id", "status", "kind", "items", "seconds", "reason"}};
    for (const auto& job : jobs) rows.push_back(table_row(job));
    std::cout << text_table(rows);
  }
  if (jobs.size() == flags.limit)
    std::cerr << "these are the latest " << flags.limit << "; see --limit and --status\n";
}

}  // namespace starling::deploy
