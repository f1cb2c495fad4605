#include "actors/program/swarm/part_installer_driver.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <system_error>
#include <utility>

#include "actors/privacy/default_ledger_driver.hpp"
#include "actors/privacy/ledger/known_data_driver.hpp"
#include "actors/privacy/ledger_store_driver.hpp"
#include "actors/program/site/approval_review_driver.hpp"
#include "actors/program/site/table_remarks.hpp"
#include "actors/program/swarm/local_release_driver.hpp"
#include "actors/program/swarm/masked_program.hpp"
#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/datasets/columns/reader_comparison.hpp"
#include "optimizers/programs/bundled/catalogue.hpp"
#include "optimizers/programs/graph/passport.hpp"
#include "optimizers/programs/graph/program_error.hpp"
#include "optimizers/programs/graph/setting_note.hpp"

namespace starling::programs {

namespace {

rejected_part publicly_rejected(std::string key, const std::string& why) {
  return {std::move(key), {why, why}};
}

/// Sets what follows from the masks. Returns why the program does not fit them or the policy.
std::optional<std::string> settle_masks(const std::string& bytes, install_settings& settings) try {
  const auto file = read_program(bytes);
  const auto options = origin_of(file).options;
  const bool sits_out = std::ranges::any_of(
      file.notes, [](const auto& note) { return note.second == sits_out_note; });
  if (settings.is_masked && sits_out)
    return "a site that sits out would leave the others' masked sums less hidden; use --total-cell";
  if (!options.contains("total-cell")) return std::nullopt;
  if (!settings.is_masked) return "--total-cell needs secure_aggregation.enabled";
  const auto rows = option_integer(options, "total-cell", 2, 1'000'000);
  if (!settings.policy.total_cells || rows < settings.policy.smallest_cell)
    return "--total-cell needs a policy with total_cells, and at least its smallest cell of " +
           std::to_string(settings.policy.smallest_cell);
  // Another program could send what a site's own small cell has, and not its part of the total.
  if (!matches_origin(file))
    return "--total-cell is only for the programs that this release builds";
  settings.total_cell = rows;
  return std::nullopt;
} catch (const std::invalid_argument& error) {
  return error.what();
} catch (const program_error&) {
  return std::nullopt;  // `install` says what is wrong
}

/// Several slots may read one table, so the rows are those of the slot that leaves out most.
std::set<std::string> remarks_on_tables(const part& installed) {
  auto remarks = table_remarks(installed.tables());
  const table_summary* strictest = nullptr;
  for (const auto& slot : installed.tables()) {
    const auto& read = slot.second;

    if (strictest == nullptr || read.dropped > strictest->dropped) strictest = &read;
  }
  if (strictest != nullptr) {
    remarks.insert(std::to_string(strictest->rows) + " rows, and " +
                   std::to_string(strictest->dropped) + " left out for a missing cell");
  }
  return remarks;
}

/// It refers to `inputs`. `host.data` is the table that the site of a host reads.
actors::data_identity identity_of_sites(const swarm_options& options,
                                        const actors::program_inputs& inputs,
                                        const actors::ledger_host& host) {
  if (inputs.sites.empty()) {
    return actors::identity_of_data(options, {}, host.name.empty() ? actors::ledger_host{} : host)
        .value_or(actors::identity_of_swarm(options));
  }
  const auto own = std::ranges::find(inputs.sites, host.name, &local_site::name);
  if (host.name.empty() || own == inputs.sites.end()) return identity_of_rows(inputs.sites);
  return identity_of_rows(std::span(own, 1));
}

}  // namespace

process_installer::process_installer(const actors::plan& run, const actors::plug_ins& own,
                                     process_context context)
    : options_(run.options),
      inputs_(own.program ? *own.program : actors::program_inputs{}),
      context_(std::move(context)),
      sites_(sites_of(options_, own)),
      settings_(sites_.size()) {
  const messages::node_id centre_member{static_cast<std::uint32_t>(sites_.size())};
  if (run.home && run.nodes_here() > 0) {
    folder_ = approval_folder::of(options_.program, context_.key_file);
  } else if (!context_.table.empty()) {
    throw invalid_swarm("--data", "this host has no node, so it is not a site and reads no table");
  }
  read_file(run.lives_here(centre_member));
  site_policy policy;
  if (const auto& path = options_.program.policy; !path.empty()) {
    policy_text_ = context_.policy_text;
    auto read = context_.parse_policy(*policy_text_, path.string());
    if (!read) throw invalid_swarm("program.policy", read.error());
    policy = *std::move(read);
  }
  std::set<std::filesystem::path> tables;
  for (std::uint32_t site = 0; site < sites_.size(); ++site) {
    if (!run.lives_here({site})) continue;
    if (run.home) host_name_ = sites_[site].name;
    settings_[site].policy = policy;
    open_table(site, run.home != nullptr);
    settings_[site].resumes = run.resumed != nullptr;
    if (const auto& table = settings_[site].table) tables_.push_back(*table);
    const auto& path = sites_[site].table.path;
    if (!path.empty() && !tables.insert(path).second) {
      throw invalid_swarm("data.path", "two sites would read " + path.string() +
                                           " (accepted: {host} in the path, or each host's data)");
    }
  }
  if (run.resumed && !run.resumed->notes.contains(optimizers::reader_key)) {
    if (const auto column = column_without_reader())
      throw invalid_swarm("--resume", optimizers::unknown_reader_error("the checkpoint", *column),
                          optimizers::unknown_reader_cause());
  }
  settings_.push_back(inputs_.centre);
  // A policy's limits on memory, work and time also apply to the centre.
  if (policy_text_) settings_.back().policy = policy;
  account_ = std::make_unique<actors::release_account>(
      actors::open_ledger_store(actors::ledger_path(options_, context_.key_file, table_path_)),
      [this] { return open_ledger(); });
}

reader_version process_installer::reader() const {
  if (tables_.empty()) return or_latest(optimizers::reader_of(options_.data));
  std::set<reader_version> all;
  for (const auto& table : tables_) all.insert(or_latest(table.reader()));
  return all.size() == 1 ? *all.begin() : reader_version::unspecified;
}

std::optional<std::string> process_installer::column_without_reader() const {
  for (const auto& table : tables_) {
    if (table.reader() != reader_version::unspecified) continue;
    if (auto column = optimizers::reader_dependent_column(table, optimizers::table_use::statistics))
      return column;
  }
  return std::nullopt;
}

void process_installer::read_file(bool has_centre) {
  const auto& program = options_.program;
  const auto wanted = messages::octets_from_hex<program_digest>(program.hash);
  file_ = inputs_.file;
  file_path_ = program.file;
  if (!file_.empty() && !file_path_.empty()) {
    throw invalid_swarm("program.file", "the application brings the program; remove this key");
  }
  std::error_code unknown;
  const bool may_receive = file_.empty() && wanted && !has_centre && folder_;
  if (may_receive && !std::filesystem::exists(file_path_, unknown)) {
    hash_ = *wanted;
    file_path_ = folder_->program_path(hash_);
    if (!std::filesystem::exists(file_path_, unknown)) return;
  }
  if (file_.empty() && file_path_.empty()) {
    throw invalid_swarm("program.file", "missing: the centre runs here, and needs the program");
  }
  if (file_.empty()) file_ = read_program_bytes(file_path_, "program.file");
  hash_ = digest_of_program(file_);
  if (wanted && *wanted != hash_) {
    throw invalid_swarm("program.hash",
                        "the program has the hash " + messages::to_hex(hash_.bytes()));
  }
}

void process_installer::open_table(std::size_t site, bool is_only_site) {
  auto& planned = sites_[site];
  if (is_only_site && !context_.table.empty()) planned.table.path = context_.table;
  if (!inputs_.sites.empty()) {
    const auto own = std::ranges::find(inputs_.sites, planned.name, &local_site::name);
    if (own == inputs_.sites.end() || !planned.table.path.empty()) {
      throw invalid_swarm("hosts.list", planned.name +
                                            ": the application brings the sites' data, "
                                            "so it needs an entry there and no file");
    }
    auto policy = policy_text_ ? settings_[site].policy : own->settings.policy;
    settings_[site] = own->settings;
    settings_[site].policy = std::move(policy);
    return;
  }
  if (planned.table.path.empty()) return;
  table_path_ = planned.table.path;
  auto table = optimizers::column_table::open(planned.table);
  if (!table) {
    throw invalid_swarm(context_.table.empty() ? "data.path" : "--data",
                        optimizers::to_string(table.error()), table.error().why);
  }
  settings_[site].table = *std::move(table);
}

std::optional<stop_cause> process_installer::receive(std::string file) {
  if (file.size() > file_bytes_max || digest_of_program(file) != hash_) {
    const std::string why = "the file from the centre does not have the hash in program.hash";
    return stop_cause{why, why};
  }
  if (auto problem = folder_->store_program(file); !problem.empty()) {
    return stop_cause{std::move(problem), "it cannot store the program"};
  }
  context_.on_remark("received the program from the centre: " + file_path_.string(), {});
  file_ = std::move(file);
  return std::nullopt;
}

messages::result<site_policy, rejected_part> process_installer::approved_policy() {
  const auto rejected = [](const char* key, std::string why) {
    return messages::failure{rejected_part{key, {std::move(why), "it has not approved this run"}}};
  };
  auto found =
      folder_->find(context_.self->signing().public_key(), hash_, digest_of_swarm(options_));
  if (!found) {
    const auto file = file_path_.empty() ? std::string("FILE") : file_path_.string();
    return rejected("program.approvals",
                    "not approved: " + found.error() + ". Read `starling program show " + file +
                        "`, then run `starling program approve " + file + " --key " +
                        context_.key_file.string() + " --swarm SWARM_FILE --runs 1`");
  }
  if (policy_text_ && *policy_text_ != found->policy) {
    return rejected("program.policy",
                    "it is not the policy that was approved; approve the program again with "
                    "--policy, or remove this key");
  }
  auto policy = context_.parse_policy(found->policy, "the approved policy");
  if (!policy) return rejected("program.approvals", policy.error());
  approval_ = *std::move(found);
  return *std::move(policy);
}

std::optional<rejected_part> process_installer::check_swarm_fit(const part& installed,
                                                                bool is_site) const {
  const bool masked = options_.secure_aggregation.enabled;
  if (!is_site || (!masked && options_.program.noise == 0)) return std::nullopt;
  for (const auto& place : installed.disclosures()) {
    if (const auto why = why_not_covered(place.second, masked))
      return publicly_rejected(masked ? "secure_aggregation.enabled" : "program.noise", *why);
  }
  return std::nullopt;
}

messages::result<part, rejected_part> process_installer::install_part(messages::node_id member) {
  const bool is_site = member.value < sites_.size();
  auto settings = std::exchange(settings_[member.value], {});
  settings.seed = options_.seed;
  if (is_site && folder_) {
    auto policy = approved_policy();
    if (!policy) return messages::failure{policy.error()};
    settings.policy = *std::move(policy);
  }
  // Noise would drown the marks of withheld cells.
  if (options_.program.noise > 0) settings.policy.withhold = false;
  settings.is_masked = options_.secure_aggregation.enabled;
  if (const auto unfit = is_site ? settle_masks(file_, settings) : std::nullopt)
    return messages::failure{
        rejected_part{"program.file", {*unfit, *unfit, {run_cause::program_rejected}}}};
  roster peers{{static_cast<std::uint32_t>(sites_.size())}};
  for (std::uint32_t i = 0; i < sites_.size(); ++i) peers.sites.push_back({sites_[i].name, {i}});
  auto installed = install(member, peers, file_, settings);
  if (!installed) {
    const auto& error = installed.error();
    return messages::failure{
        rejected_part{"program.file", {error.message, error.public_message, error.why}}};
  }
  if (auto unfit = check_swarm_fit(*installed, is_site))
    return messages::failure{*std::move(unfit)};
  if (is_site) {
    double precision = 0;
    if (options_.program.noise > 0 && context_.sensitivity_of)
      precision = std::pow(context_.sensitivity_of(file_) / options_.program.noise, 2);
    for (const auto& own : installed->disclosures())
      precision += own.second.noise > 0 ? std::pow(own.second.noise, -2) : 0;
    if (precision == 0 && !options_.privacy.ledger.empty())
      return messages::failure{publicly_rejected(
          "privacy.ledger", "the program has no epsilon to record; build it with --epsilon")};
    charge_ = std::max(charge_, precision);
  }
  const auto place = (is_site ? sites_[member.value].name : std::string(centre)) + ": ";
  attributions causes;
  for (const auto& slot : installed->tables())
    causes.insert(slot.second.causes.begin(), slot.second.causes.end());
  for (const auto& remark : remarks_on_tables(*installed))
    context_.on_remark(place + remark, attribution_in(causes, remark));
  return *std::move(installed);
}

actors::release_account::outcome process_installer::open_ledger() const {
  const auto own = actors::ledger_path(options_, context_.key_file, table_path_);
  if (!options_.privacy.ledger.empty()) return actors::open_ledger_store(own);
  if (!context_.key_file.empty() && !own.empty()) {
    const auto found = actors::recognise_data_of_host(own, table_path_, context_.key_file);
    if (!found.empty()) context_.on_remark(found, {run_cause::privacy_warning});
  }
  const actors::ledger_host host{host_name_, table_path_};
  const auto opened =
      actors::open_default_ledger(options_, {.data = identity_of_sites(options_, inputs_, host),
                                             .host = host,
                                             .own = own,
                                             .always_keeps_own = !context_.key_file.empty()});
  if (!opened) return messages::failure{"privacy.ledger: " + opened.error()};
  if (!opened->remark.empty()) context_.on_remark(opened->remark, {});
  return opened->store;
}

std::string process_installer::charge_ledger() {
  const auto ledger = account_->charge(charge_of_release(charge_));
  if (!ledger) return ledger.error();
  charge_ = 0;
  const auto path = (*ledger)->location();
  context_.on_remark(path.empty() ? "no ledger records this release; privacy.ledger names one"
                                  : "the release is recorded in " + path,
                     {});
  return {};
}

std::string process_installer::use_approval() {
  // The sites of one process have different rows, so one charge covers them all.
  if (auto problem = charge_ > 0 ? charge_ledger() : ""; !problem.empty()) return problem;
  return folder_ && approval_ ? folder_->use_run(*approval_) : std::string();
}

}  // namespace starling::programs
