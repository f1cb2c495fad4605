#include "deploy/fleet/cluster/cluster_folder_driver.hpp"

#include <stdexcept>

#include "actors/system/pending_file_driver.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/fleet/cluster/cluster_swarm.hpp"
#include "deploy/fleet/provision/provision_driver.hpp"
#include "deploy/report/run_directory.hpp"

namespace starling::deploy {

namespace {

std::string content_of(const std::filesystem::path& file) {
  auto content = read_whole(file);
  if (!content) throw std::runtime_error(content.error());
  return *std::move(content);
}

}  // namespace

void write_private_file(const std::filesystem::path& file, std::string_view content,
                        unsigned rights) {
  create_directories(file.parent_path());
  const auto problem =
      actors::pending_file(file).replace_with(content, static_cast<std::filesystem::perms>(rights));
  if (!problem.empty()) throw std::runtime_error(problem);
}

bool has_cluster_run(const std::filesystem::path& path) {
  std::error_code missing;
  return exists(cluster_run{cluster_folder_of(path)}.file(), missing);
}

cluster_run read_cluster_run(const std::filesystem::path& path) {
  const cluster_run place{cluster_folder_of(path)};
  auto run = parse_cluster_run(content_of(place.file()), place.folder);
  if (!run) throw std::runtime_error(run.error());
  return *std::move(run);
}

void write_cluster_run(const cluster_run& run) {
  write_private_file(run.file(), to_json(run));
}

void write_source(const cluster_run& run, const fleet& hosts) {
  create_directories(run.folder);
  permissions(run.folder, std::filesystem::perms::owner_all);
  remove_all(run.source());
  write_private_file(run.source() / "swarm.yaml", hosts.swarm_text);
  for (const auto& file : hosts.code)
    write_private_file(run.source() / file.name, file.content, file.rights);
}

fleet fleet_of(const cluster_run& run, std::string swarm_text, std::vector<archived_file> code) {
  fleet f;
  f.swarm_path = run.source() / "swarm.yaml";
  auto file = read_swarm_text(swarm_text, f.swarm_path, run.source());
  if (!file) throw std::runtime_error(to_string(file.error()));
  f.swarm = std::move(file->options);
  f.swarm_text = std::move(swarm_text);
  f.code = std::move(code);
  f.node_flags = run.flags;
  for (std::size_t i = 0; i < run.hosts.size(); ++i) {
    f.hosts.push_back({.name = run.hosts[i],
                       .at = std::string(at_home),
                       .directory = run.host_folder(i),
                       .starling = run.command});
  }
  return f;
}

fleet provision_at(const cluster_run& run, const std::vector<std::string>& addresses) {
  auto text = with_addresses(content_of(run.source() / "swarm.yaml"), addresses);
  if (!text) throw std::runtime_error(to_string(text.error()));
  auto f = fleet_of(run, *std::move(text), {});
  provision_wishes wishes{.output = run.keys(), .tls = true};
  wishes.now = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
  if (const auto made = provision(f, wishes); !made) throw std::runtime_error(made.error().why);
  f.swarm_text = content_of(run.keys() / "swarm.yaml");
  for (auto& host : f.hosts) {
    const auto folder = run.keys() / host.name;
    host.key = folder / "node.key";
    host.certificate = folder / "certificate.pem";
    host.tls_key = folder / "tls.key.pem";
    host.authority = folder / "authority.pem";
  }
  for (const auto& name : run.code) {
    const auto file = run.source() / name;
    f.code.push_back({name, content_of(file), static_cast<unsigned>(status(file).permissions())});
  }
  return f;
}

}  // namespace starling::deploy
