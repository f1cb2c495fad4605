#include "actors/program/swarm/program_plan.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "actors/core/topology/edge_limit.hpp"
#include "actors/program/swarm/program_inputs.hpp"
#include "optimizers/datasets/schema/member_tables.hpp"
#include "transports/emulation/emulated_link.hpp"

namespace starling::programs {

namespace {

void require_only_factors(const std::vector<dataset::column>& columns, const char* key) {
  for (const auto& one : columns) {
    if (one.what == dataset::column::use::number) continue;
    throw invalid_swarm(key,
                        "a federated program chooses its columns and declares their levels, "
                        "so '" +
                            one.name + "' can only have a factor here");
  }
}

std::vector<planned_site> sites_of_hosts(const swarm_options& options, const dataset::csv& table) {
  if (!options.hosts.backup_roots.empty())
    throw invalid_swarm("hosts.backup_roots", "the centre of a federated program cannot move");
  std::vector<planned_site> sites;
  for (const auto& host : options.hosts.list) {
    const bool plain_role =
        host.role == host_role::contributor || host.role == host_role::coordinator;
    if (host.nodes > 1 || host.is_seat() || !host.gateway.empty() || !plain_role) {
      throw invalid_swarm(
          "hosts.list",
          host.name +
              ": in a federated program a host is a contributor or the "
              "coordinator, has 0 or 1 nodes, is not a guest slot and has no gateway");
    }
    require_only_factors(host.columns, "hosts.list");
    if (host.nodes == 0) continue;
    auto own = table;
    own.path = host.data.empty() ? optimizers::table_of_host(table.path, host.name) : host.data;
    own.columns.insert(own.columns.end(), host.columns.begin(), host.columns.end());
    sites.push_back({host.name, std::move(own)});
  }
  return sites;
}

std::vector<planned_site> sites_of_tables(const swarm_options& options, const dataset::csv& table) {
  std::vector<planned_site> sites;
  std::vector<std::filesystem::path> paths;
  for (const auto& member : optimizers::member_tables(table.path, options.nodes))
    paths.push_back(member.path);
  for (const auto& name : site_names(paths)) {
    sites.push_back({name, table});
    sites.back().table.path = paths[sites.size() - 1];
  }
  if (sites.empty() && options.nodes == 1) return {{"site-0", table}};
  if (sites.empty()) {
    throw invalid_swarm("data.path",
                        "each site needs a table of its own (accepted: a folder with one for each "
                        "site, a path with {node}, or hosts with their own data)");
  }
  return sites;
}

void check_site_count(const swarm_options& options, std::size_t sites) {
  const auto found = "there are " + std::to_string(sites) + " sites";
  if (sites == 0 || sites > program_sites_max) {
    throw invalid_swarm("swarm.nodes", found + " (accepted: 1 to 1024)");
  }
  if (options.nodes != sites && options.nodes != swarm_options().nodes) {
    throw invalid_swarm("swarm.nodes", found + ", one node each; leave this key out");
  }
  const bool masked = options.secure_aggregation.enabled;
  if (masked && (sites < masked_sites_min || sites > masked_sites_max)) {
    throw invalid_swarm("secure_aggregation.enabled", found + " (accepted: 3 to 256)");
  }
  constexpr std::size_t checkpoint_sites_max = 256;  // each sends a marker to each other
  if (options.checkpoint.every > 0 && sites > checkpoint_sites_max) {
    throw invalid_swarm("checkpoint.every", found + " (accepted: at most 256)");
  }
}

void check_program_plug_ins(const actors::plug_ins& own) {
  const bool trains = own.graph || own.rules || own.attack || own.learned || own.data ||
                      own.environment || own.learner || own.objective || own.population ||
                      own.strategies || own.metrics || own.make_learned || own.start ||
                      own.server || own.ledger;
  if (!trains) return;
  throw invalid_swarm("program.file",
                      "a federated program runs instead of training, so it takes no clients, "
                      "model, data set, objective, rule, topology or metrics of the caller's own");
}

}  // namespace

std::vector<planned_site> sites_of(const swarm_options& options, const actors::plug_ins& own) {
  const auto* given = std::get_if<dataset::csv>(&options.data);
  const auto table = given != nullptr ? *given : dataset::csv{};
  require_only_factors(table.columns, "data.columns");
  const bool in_memory = own.program && !own.program->sites.empty();
  if (in_memory && given != nullptr) {
    throw invalid_swarm("data.path", "the application brings the sites' data; remove this section");
  }
  std::vector<planned_site> sites;
  if (!options.hosts.list.empty()) {
    sites = sites_of_hosts(options, table);
  } else if (in_memory) {
    for (const auto& site : own.program->sites) sites.push_back({site.name});
  } else if (given != nullptr) {
    sites = sites_of_tables(options, table);
  } else {
    for (std::size_t i = 0; i < std::min(options.nodes, program_sites_max + 1); ++i) {
      sites.push_back({"site-" + std::to_string(i)});
    }
  }
  check_site_count(options, sites.size());
  return sites;
}

actors::plan plan_of_program(swarm_options options, const actors::plug_ins& own) {
  check_program_plug_ins(own);
  options.nodes = sites_of(options, own).size();
  if (options.secure_aggregation.enabled && options.checkpoint.every > 0) {
    throw invalid_swarm("checkpoint.every",
                        "checkpoint.every does not work with secure_aggregation.enabled in a "
                        "federated program: the keys of its masks are never saved; remove either");
  }
  for (const auto& partition : options.emulate.partitions) {
    for (const auto& group : partition.groups) {
      if (std::ranges::all_of(group, [&](auto id) { return id.value <= options.nodes; })) continue;
      throw invalid_swarm("links.emulate.partitions",
                          "the sites are numbered from 0, and the "
                          "centre is " +
                              std::to_string(options.nodes));
    }
  }
  options.topology = topology::star{};
  options.rounds.max = run_terms::rounds_max;
  actors::plan run;
  auto graph = actors::make_runnable_topology(options.topology, options.nodes, options.seed);
  if (!graph) throw invalid_swarm("topology", graph.error().why);
  run.graph = *std::move(graph);
  run.options = std::move(options);
  run.resumed = own.resumed;
  return run;
}

run_terms terms_of(const actors::plan& run, const std::vector<planned_site>& sites) {
  const auto& options = run.options;
  run_terms terms{.seed = options.seed,
                  .masked = options.secure_aggregation.enabled,
                  .noise = options.program.noise,
                  .checkpoint_every = options.checkpoint.every,
                  .timeout = options.rounds.deadline,
                  .patience = options.hosts.return_within,
                  .links_may_fail = transports::emulates(options.emulate)};
  if (terms.timeout.count() == 0) {
    throw invalid_swarm("rounds.deadline",
                        "in a federated program it is the time after which a lost message is sent "
                        "again (accepted: more than 0)");
  }
  for (const auto& site : sites) terms.sites.push_back(site.name);
  if (run.home) terms.begin_within = options.hosts.start_within + options.hosts.return_within;
  return terms;
}

std::vector<std::string> site_names(const std::vector<std::filesystem::path>& tables) {
  std::vector<std::string> stems, beginnings;
  for (const auto& path : tables) {
    const auto& stem = stems.emplace_back((path.extension() == ".gz" ? path.stem() : path).stem());
    beginnings.push_back(stem.substr(0, stem.find('.')));
  }
  return std::set(beginnings.begin(), beginnings.end()).size() < tables.size() ? stems : beginnings;
}

}  // namespace starling::programs
