#include "deploy/cli/jobs/worker_admission_commands.hpp"

#include <iostream>
#include <set>

#include "actors/system/pending_file_driver.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/jobs/job_client_driver.hpp"
#include "deploy/report/figures/figures.hpp"
#include "deploy/server/api/web_client_driver.hpp"
#include "deploy/server/api/web_json.hpp"

namespace starling::deploy {

namespace {

struct admission_arguments {
  job_server server;
  std::size_t hours = 24;
  std::string out;
  std::string worker;
  std::string reason = "by hand";
  bool lift = false;
};

void invite_worker(const admission_arguments& a, web_client& client) {
  if (std::error_code unknown; std::filesystem::is_regular_file(a.out, unknown))
    throw CLI::ValidationError("--out", a.out + " exists already (accepted: a new file)");
  const auto issued = parse_object(
      client.ask({"POST", "/api/v1/tickets", {}, as_text({{"seconds", a.hours * 3600}})}));
  const auto line = printable(issued.value("ticket", "")) + '\n';
  if (a.out.empty()) {
    std::cout << line;
  } else {
    using std::filesystem::perms;
    actors::pending_file file(a.out);
    auto error = file.write(line, perms::owner_read | perms::owner_write);
    if (error.empty()) error = file.publish(false);
    if (!error.empty()) throw std::runtime_error(error);
  }
  std::cerr << "valid for " << a.hours << (a.hours == 1 ? " hour" : " hours")
            << ": starling worker --server " << a.server.url
            << (a.server.authority.empty() ? "" : " --ca " + a.server.authority) << " --ticket "
            << (a.out.empty() ? "FILE" : a.out) << '\n'
            << "its peer id, for starling job ban: " << printable(issued.value("id", "")) << '\n';
}

/// The peer id of the one entry that has `word` as its name, or as the beginning of its id. A
/// ban has the name at the beginning of its reason.
std::string unique_worker(const web_json& entries, const std::string& word, const char* among) {
  std::set<std::string> ids;
  for (const auto& entry : entries) {
    const std::string id = entry.at("id");
    const bool is_named =
        entry.value("name", "") == word || entry.value("reason", "").starts_with(word + ": ");
    if (is_named || id.starts_with(word)) ids.insert(id);
  }
  if (ids.size() == 1) return *ids.begin();
  throw std::runtime_error("'" + word + "' matches " + std::to_string(ids.size()) + " of the " +
                           among + " (accepted: a peer id, or a unique prefix or name)");
}

void ban_worker(const admission_arguments& a, web_client& client) {
  const auto bans = [&] { return parse_object(client.ask({"GET", "/api/v1/bans"})).at("bans"); };
  const auto workers = [&] {
    return parse_object(client.ask({"GET", "/api/v1/members"})).at("workers");
  };
  if (a.worker.empty()) {
    for (const auto& ban : bans())
      std::cout << printable(ban.value("id", "") + ' ' + ban.value("reason", "")) << '\n';
    return;
  }
  auto id = a.worker;
  if (!a_peer_id()(id).empty()) {
    id = a.lift ? unique_worker(bans(), a.worker, "banned workers")
                : unique_worker(workers(), a.worker, "server's workers");
  }
  const auto reason = id.starts_with(a.worker) ? a.reason : a.worker + ": " + a.reason;
  const auto path = "/api/v1/bans/" + id;
  client.ask(a.lift ? http_request{"DELETE", path}
                    : http_request{"PUT", path, {}, as_text({{"reason", reason}})});
  std::cout << printable(id) << (a.lift ? " is no longer banned\n" : " is banned\n");
}

}  // namespace

void add_worker_admission_commands(CLI::App& jobs) {
  const auto a = std::make_shared<admission_arguments>();
  const auto add = [&](const char* name, const char* description, auto run) {
    auto* command = jobs.add_subcommand(name, description);
    command
        ->add_option("--server", a->server.url, "URL of the job server started by `starling serve`")
        ->capture_default_str()
        ->type_name("URL");
    add_client_flags(*command, a->server);
    return command->callback([a, run] {
      web_client client(a->server.url, a->server.token, a->server.authority);
      run(*a, client);
      if (!std::cout.flush()) throw std::runtime_error("stdout cannot be written");
    });
  };
  auto* invite =
      add("invite", "Create a ticket that admits a worker without a token", invite_worker);
  add_count(*invite, "--hours", a->hours, "Validity period of the ticket, in hours", 1, 87'600);
  invite
      ->add_option("--out", a->out,
                   "Write the ticket to this new file (mode 0600) instead of stdout")
      ->type_name("FILE");
  invite->footer(
      "Keep the ticket secret: it contains the worker's private key. Workers that share a ticket "
      "count as one worker for redundancy and bans.");

  auto* ban = add("ban", "Ban a worker from the server, or lift a ban", ban_worker);
  auto* worker = ban->add_option("WORKER", a->worker,
                                 "Peer id of the worker, a unique prefix of it, or the worker's "
                                 "name. If omitted, the banned workers are listed")
                     ->type_name("");
  auto* lift = ban->add_flag("--lift", a->lift, "Lift the ban")->needs(worker);
  ban->add_option("--reason", a->reason, "Reason to record with the ban")
      ->capture_default_str()
      ->needs(worker)
      ->excludes(lift)
      ->type_name("TEXT");
  ban->footer(
      "A ban applies to a key. A worker that has a token can return with a new key, so give "
      "tickets "
      "to workers that you may need to ban.");
}

}  // namespace starling::deploy
