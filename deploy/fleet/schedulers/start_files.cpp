#include "deploy/fleet/schedulers/start_files.hpp"

#include <algorithm>
#include <stdexcept>

#include "deploy/fleet/guard.hpp"
#include "deploy/fleet/provision/tar_archive.hpp"
#include "deploy/report/run_directory.hpp"
#include "transports/http/gzip.hpp"

namespace starling::deploy {

std::vector<archived_file> start_files(const fleet& f, fleet_host host, bool is_service,
                                       std::vector<archived_file> more) {
  std::vector<archived_file> files{{"swarm.yaml", f.swarm_text}};
  for (const auto& one : sent_files(f, host)) {
    if (one.from.empty()) continue;  // a plan has no keys yet
    const auto content = read_whole(one.from);
    if (!content) throw std::runtime_error(content.error());
    files.push_back({one.name, *content});
  }
  std::ranges::move(more, std::back_inserter(files));
  std::string script =
      "#!/bin/sh\n"
      "# Runs this host in the working folder, and goes on from a checkpoint that is there.\n"
      "set -e\n"
      "for file in";
  for (const auto& one : files) script += ' ' + one.name;
  script += "; do\n  install -m 600 \"$(dirname \"$0\")/$file\" .\ndone\n";
  if (!f.code.empty()) {
    files.push_back({"code.tar.gz", transports::gzip(tar_archive(f.code, {}))});
    // With the archive's times, Python could take an edited module for the one in its cache.
    script += "tar -xmozf - <\"$(dirname \"$0\")/code.tar.gz\"\n";
  }
  script += "[ ! -s checkpoint ] || set -- --resume checkpoint --restart-if-changed \"$@\"\n";
  if (is_service) {
    host.starling.clear();  // a service sees no home folder
    script +=
        "# Kubernetes would take an evicted pod that exits with 0 for a finished one.\n"
        "[ -n \"$KUBERNETES_SERVICE_HOST\" ] || set -- --exit-zero-on-stop \"$@\"\n";
  }
  script += "exec " + shell_line(node_command(f, host, "starling")) +
            " --log json --skip-finished \"$@\"\n";
  files.push_back({"start", std::move(script)});
  return files;
}

}  // namespace starling::deploy
