#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include <CLI/App.hpp>

// The subcommands of `starling`. Each adds itself to the program's command line and leaves in
// `status` what the program is to exit with: 0 success, 1 the work failed, 2 the words were wrong.

namespace starling::deploy {

inline constexpr int exit_success = 0;
inline constexpr int exit_failed = 1;
inline constexpr int exit_usage = 2;

void add_run(CLI::App& program, int& status);
void add_rendezvous(CLI::App& program, int& status);
void add_keygen(CLI::App& program, int& status);
void add_provision(CLI::App& program, int& status);
void add_request(CLI::App& program, int& status);
void add_enroll(CLI::App& program, int& status);
void add_sweep(CLI::App& program, int& status);
void add_node(CLI::App& program, int& status);
void add_invite(CLI::App& program, int& status);
void add_join(CLI::App& program, int& status);
void add_standby(CLI::App& program, int& status);
void add_approve(CLI::App& program, int& status);
void add_serve(CLI::App& program, const std::vector<std::string>& tasks, int& status);
/// `tasks`: the names of the program's own.
void add_worker(CLI::App& program, const std::vector<std::string>& tasks);
void add_coordinator(CLI::App& program);
void add_ros(CLI::App& program);
void add_agent(CLI::App& program, const std::vector<std::string>& tasks);
void add_job(CLI::App& program, int& status);
void add_verify(CLI::App& program, int& status);
/// Prints the receipts of the result in `file`. Throws: runtime_error, where it does not verify.
void verify_job_result(const std::string& file, const std::string& trusted_signer);
void add_ban(CLI::App& program, int& status);
void add_evidence(CLI::App& program, int& status);
void add_aggregate(CLI::App& program, int& status);
void add_up(CLI::App& program, int& status);
void add_status(CLI::App& program, int& status);
void add_attach(CLI::App& program, int& status);
void add_down(CLI::App& program, int& status);
void add_slurm_job(CLI::App& program, int& status);
void add_program(CLI::App& program, int& status);
void add_predict(CLI::App& program, int& status);
void add_evaluate(CLI::App& program, int& status);
void add_embed(CLI::App& program, int& status);
void add_generate(CLI::App& program, int& status);
void add_export(CLI::App& program, int& status);
void add_describe(CLI::App& program, int& status);
void add_privacy(CLI::App& program, int& status);
void add_config(CLI::App& program, int& status);
void add_attack(CLI::App& program, int& status);
void add_simulate(CLI::App& program, int& status);
void add_bench(CLI::App& program, int& status);
void add_report(CLI::App& program, int& status);
void add_version(CLI::App& program, int& status);
void add_help(CLI::App& program, int& status);
void add_completion(CLI::App& program, int& status);
void add_manual(CLI::App& program, int& status);

}  // namespace starling::deploy
