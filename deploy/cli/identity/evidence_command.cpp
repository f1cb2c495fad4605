#include <algorithm>
#include <cmath>
#include <iostream>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/network/host/evidence/list_witness.hpp"
#include "actors/network/host/evidence/signed_update.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/report/figures/figures.hpp"
#include "deploy/report/run_directory.hpp"
#include "messages/codec/decode.hpp"
#include "messages/security/files/encrypted_input.hpp"
#include "messages/security/octets.hpp"
#include "messages/text/utc_time.hpp"
#include "optimizers/inference/npy.hpp"

namespace starling::deploy {

namespace {

struct evidence_arguments {
  std::string file;
  std::optional<std::string> other;
  std::optional<std::string> swarm;
  std::optional<std::string> output;
};

std::string utc(messages::wall_time at) {
  return messages::format_utc_time(std::chrono::floor<std::chrono::seconds>(at));
}

double norm(const messages::tensor& model) {
  double sum = 0;
  if (model.precision() == messages::precision::float64) {
    for (const double x : model.doubles()) sum += x * x;
  } else {
    for (const double x : model.values()) sum += x * x;
  }
  return std::sqrt(sum);
}

/// Prints who signed, unless the swarm file lacks that host. Returns the exit status.
template <class Proven>
int show_signer(const Proven& said, const evidence_arguments& a,
                const std::vector<host_options>& hosts) {
  const auto id = messages::to_hex(said.by.bytes());
  const auto host = std::ranges::find(hosts, id, &host_options::peer);
  if (a.swarm && host == hosts.end()) {
    return refuse("no host of " + *a.swarm + " is " + id, exit_failed);
  }
  std::cout << "signed by  " << id << (a.swarm ? ", host " + host->name : "") << "\nat         "
            << utc(said.at) << ", by its clock\nswarm      " << printable(said.swarm) << '\n';
  return exit_success;
}

void show(const actors::proven_update& said) {
  const auto& what = said.what;
  std::cout << "update     of node " << said.from.value << " to node " << said.to.value
            << " for round " << what.round.value << ", from " << grouped(what.samples.value)
            << " examples\nclaims     a loss of "
            << describe(measure::real, what.score.value(), "no finite number") << "\nnumbers    ";
  if (what.parameters.empty()) {
    std::cout << "only their hash is here\n";
  } else {
    std::cout << grouped(what.parameters.size()) << ", of norm "
              << describe(measure::real, norm(what.parameters), "not finite") << '\n';
  }
}

messages::result<actors::signed_update, std::string> read_evidence(const std::string& file) {
  const auto bytes = read_whole(file);
  if (!bytes) return messages::failure{bytes.error()};
  if (messages::is_sealed_file(*bytes)) {
    return messages::failure{messages::decrypt_advice(file, *bytes)};
  }
  auto shown = messages::decode<actors::signed_update>(std::as_bytes(std::span(*bytes)));
  if (!shown) return messages::failure{file + ": this is not a Starling evidence file"};
  return *std::move(shown);
}

int check_lists(const actors::signed_update& shown, const std::string& other_file,
                const evidence_arguments& a, const std::vector<host_options>& hosts) {
  if (a.output) return refuse("-o: a shard list has no numbers", exit_usage);
  const auto other = read_evidence(other_file);
  if (!other) return refuse(other.error(), exit_usage);
  const auto first = actors::examine_list(shown);
  if (!first) return refuse(a.file + " proves nothing: " + first.error(), exit_failed);
  const auto second = actors::examine_list(*other);
  if (!second) return refuse(other_file + " proves nothing: " + second.error(), exit_failed);
  if (!actors::contradict(*first, *second)) {
    return refuse("these are not two different lists of one host, node and round", exit_failed);
  }
  if (const int status = show_signer(*first, a, hosts); status != exit_success) return status;
  std::cout << "lists      two different shard lists of node " << first->from.value << " for round "
            << first->what.round.value << ", to nodes " << first->to.value << " and "
            << second->to.value << "\nsecond at  " << utc(second->at) << '\n';
  return exit_success;
}

int check(const evidence_arguments& a) {
  if (a.output) {
    if (const auto why = unwritable_file(*a.output); !why.empty()) {
      return refuse("-o: " + why, exit_usage);
    }
  }
  std::vector<host_options> hosts;
  if (a.swarm) {
    auto file = read_command_swarm(*a.swarm);
    if (!file) return refuse(file.error());
    hosts = std::move(file->options.hosts.list);
  }
  const auto shown = read_evidence(a.file);
  if (!shown) return refuse(shown.error(), exit_usage);
  if (a.other) return check_lists(*shown, *a.other, a, hosts);
  if (actors::examine_list(*shown)) {
    return refuse(a.file + " is a shard list: name the file that contradicts it, too", exit_usage);
  }
  const auto said = actors::examine(*shown);
  if (!said) return refuse(a.file + " proves nothing: " + said.error(), exit_failed);
  if (const int status = show_signer(*said, a, hosts); status != exit_success) return status;
  show(*said);
  if (!a.output) return exit_success;
  if (said->what.parameters.empty()) return refuse("-o: there are no numbers", exit_failed);
  const auto written = write_whole(*a.output, optimizers::to_npy(said->what.parameters));
  return written ? exit_success : refuse(written.error(), exit_failed);
}

}  // namespace

void add_evidence(CLI::App& program, int& status) {
  auto* command =
      program.add_subcommand("evidence", "Verify which host signed a rejected update, and show it");
  auto a = std::make_shared<evidence_arguments>();
  command->add_option("FILE", a->file, "Evidence file saved by `starling node --evidence`")
      ->required();
  command->add_option("OTHER", a->other, "For a shard list: the file that contradicts it");
  command
      ->add_option("--swarm", a->swarm,
                   "Require the signer to be a host in this swarm file, and print its name")
      ->type_name("FILE");
  command
      ->add_option("-o,--output", a->output,
                   "Write the parameters of the update to this `.npy` file")
      ->type_name("FILE");
  command->footer(
      "No key is needed. Anyone who knows a host's peer id can verify what that host signed.");
  command->callback([a, &status] { status = check(*a); });
}

}  // namespace starling::deploy
