#include "actors/core/plan/plug_ins.hpp"
#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/cli/privacy/compliance_commands.hpp"
#include "deploy/cli/run_command.hpp"
#include "deploy/fleet/provision/host_faults.hpp"
#include "deploy/server/live/live_site_driver.hpp"
#include "deploy/server/replication_driver.hpp"

namespace starling::deploy {

namespace {

struct page_and_replicas final : run_observer {
  std::optional<live_site> site;
  std::optional<replicator> copies;

  /// Throws: invalid_swarm, with the flag.
  page_and_replicas(const run_arguments& a, run_wishes& wishes) {
    const char* flag = "--replicate";
    try {
      if (!a.replicate.list.empty())
        copies.emplace(
            replicator::options{a.replicate.list, a.file, a.host->key, a.replicate.above},
            log_line);
      if (a.page.address.empty()) return;
      flag = "--page";
      site.emplace(a.page).open({});
    } catch (const std::runtime_error& e) {
      throw invalid_swarm(flag, e.what());
    }
    wishes.on_model = [this](const messages::tensor& model) { site->has_model(model); };
    wishes.on_news({run_news::kind::remark,
                    "page at " + site->url() + site->token_notice(logs_to_terminal())});
  }
  void begun(const swarm_options& options, const report_input& described) override {
    if (site) site->begun(options, described);
  }
  void ended(const run_result& result) override {
    if (site) site->ended(result);
  }
  void closed(const round_report& r) override {
    if (site) site->closed(r);
    if (copies)
      copies->take_part(
          std::ranges::count_if(r.counted, [](const auto& one) { return one.equal > 0; }));
  }
};

}  // namespace

void register_tools(command_registry& into) {
  into.commands.add([](CLI::App& app, const auto&, int& status) {
    for (const auto add :
         {add_node,    add_invite,   add_join,      add_ban,      add_up,         add_status,
          add_attach,  add_down,     add_slurm_job, add_decrypt,  add_expire,     add_standby,
          add_approve, add_keygen,   add_provision, add_request,  add_evidence,   add_aggregate,
          add_predict, add_evaluate, add_generate,  add_embed,    add_export,     add_describe,
          add_privacy, add_sweep,    add_attack,    add_simulate, add_completion, add_manual})
      add(app, status);
  });
  into.check_hosts = [](const swarm_options& swarm) -> std::optional<config_error> {
    auto fault = find_host_fault(swarm);
    if (!fault) return std::nullopt;
    return config_error{"", 0, 0, fault->key, "start.sh would not start: " + fault->message, ""};
  };
  into.observe_run = [](const run_arguments& a,
                        run_wishes& wishes) -> std::unique_ptr<run_observer> {
    return std::make_unique<page_and_replicas>(a, wishes);
  };
}

}  // namespace starling::deploy
