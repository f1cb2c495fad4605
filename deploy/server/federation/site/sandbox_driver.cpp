#include "deploy/server/federation/site/sandbox_driver.hpp"

#include <csignal>
#include <mutex>
#include <set>
#include <thread>

#include "actors/system/bounded_child_driver.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy::federation {

namespace {

// The site's own descriptors and variables must not reach even bubblewrap, whose first process the
// code sees.
constexpr const char* clean_start =
    R"(for f in /proc/$$/fd/*; do n=${f##*/}; ((n < 3)) || exec {n}>&-; done; exec -c "$@")";

constexpr const char* print_folders = R"(
import sys
sys.path = [one for one in sys.path if one]
import importlib.util, json
package = importlib.util.find_spec("starling") or sys.exit("it cannot import starling")
print(json.dumps({"program": sys.executable, "folders": [
    sys.prefix, sys.base_prefix, *sys.path, *package.submodule_search_locations]}))
)";

std::string output_of(const names& words) {
  actors::bounded_child child(words);
  child.talk(transports::now() + std::chrono::minutes(1), [] { return false; });
  require(child->ended() == 0, child.err.empty()
                                   ? "it has failed without a message"
                                   : child.err.substr(0, child.err.find_last_not_of('\n') + 1));
  return child.out;
}

/// A success is remembered for a minute, so that a sweep does not repeat it for every run.
std::string recent_output_of(const names& words) {
  static std::mutex mutex;
  static std::map<names, std::pair<messages::time_point, std::string>> known;
  const std::scoped_lock lock(mutex);
  std::erase_if(known, [](const auto& one) {
    return transports::now() - one.second.first > std::chrono::minutes(1);
  });
  if (!known.contains(words)) known.emplace(words, std::pair{transports::now(), output_of(words)});
  return known.at(words).second;
}

bool lies_within(const fs::path& inner, const fs::path& outer) {
  const auto relative = inner.lexically_relative(outer);
  return !relative.empty() && *relative.begin() != "..";
}

void require_hidden(const std::set<fs::path>& visible, const fs::path& secret) {
  for (const auto& path : visible) {
    require(
        secret.empty() || !lies_within(fs::weakly_canonical(secret), fs::weakly_canonical(path)),
        "code needs " + path.string() + ", and would see " + secret.string() +
            " in it; move one of them");
  }
}

void add_mounts(const std::set<fs::path>& visible, names& words) {
  fs::path last;
  for (const auto& path : visible) {
    if (!last.empty() && lies_within(path, last)) continue;
    words.insert(words.end(), {"--ro-bind-try", path, path});
    last = path;
  }
  for (const auto& device : fs::directory_iterator("/dev")) {
    const auto name = device.path().filename().string();
    if (name.starts_with("nvidia") || name == "dri" || name == "kfd")
      words.insert(words.end(), {"--dev-bind", device.path(), device.path()});
  }
}

void add_variables(const site_rules& rules, const fs::path& interpreter, names& words) {
  std::map<std::string, std::string> variables{
      {"PATH", interpreter.parent_path().string() + ":/usr/local/bin:/usr/bin:/bin"},
      {"HOME", "/scratch"},
      {"TMPDIR", "/scratch"},
      {"USER", "starling"},
      {"LANG", "C.UTF-8"},
      {"HF_HUB_OFFLINE", "1"},
      {"FLWR_TELEMETRY_ENABLED", "0"},
      {"GLOO_SOCKET_IFNAME", "lo"}};
  for (const auto* name : {"PYTHONPATH", "LD_LIBRARY_PATH", "CUDA_VISIBLE_DEVICES",
                           "OMP_NUM_THREADS", "OPENBLAS_CORETYPE", "OPENBLAS_NUM_THREADS", "TZ"}) {
    if (const char* value = std::getenv(name)) variables[name] = value;
  }
  if (rules.cores > 0) variables["OMP_NUM_THREADS"] = std::to_string(rules.cores);
  for (const auto* name : model_variables) {
    if (!rules.models.empty()) variables[name] = rules.models;
  }
  for (const auto& [name, value] : variables) words.insert(words.end(), {"--setenv", name, value});
}

}  // namespace

sandbox::sandbox(const fs::path& site, const site_file& file, const std::string& dataset)
    : processes_(file.policy.processes) {
  const auto& rules = file.policy;
  const auto python = parse_object(recent_output_of({rules.python, "-c", print_folders}));
  interpreter_ = python.at("program");
  const auto& data = file.datasets.at(dataset).path;
  const bool shows_data = file.datasets.at(dataset).columns.empty();
  std::set<fs::path> visible{"/usr",
                             "/bin",
                             "/sbin",
                             "/lib",
                             "/lib64",
                             "/etc/alternatives",
                             "/etc/ld.so.cache",
                             "/etc/hosts",
                             "/etc/nsswitch.conf",
                             "/etc/localtime",
                             "/etc/ssl/certs",
                             "/sys/devices/system",
                             interpreter_};
  if (shows_data) visible.insert(data);
  if (!rules.models.empty()) visible.insert(rules.models);
  for (const auto& folder : python.at("folders"))
    visible.insert(fs::absolute(folder.get<std::string>()).lexically_normal());
  for (const auto& secret :
       {site, site / "member.key", file.compliance.key, file.compliance.passphrase})
    require_hidden(visible, secret);
  for (const auto& entry : file.datasets) {
    if (entry.second.path != data || !shows_data) require_hidden(visible, entry.second.path);
  }
  start_ = {"/bin/bash",
            "--norc",
            "-c",
            clean_start,
            "isolation",
            "bwrap",
            "--unshare-user",
            "--unshare-pid",
            "--unshare-net",
            "--unshare-ipc",
            "--unshare-cgroup-try",
            "--cap-drop",
            "ALL",
            "--die-with-parent",
            "--new-session",
            "--proc",
            "/proc",
            "--dev",
            "/dev"};
  for (const auto* folder : {"/tmp", "/dev/shm"}) {
    if (rules.memory_mb > 0)
      start_.insert(start_.end(), {"--size", std::to_string(rules.memory_mb << 19U)});
    start_.insert(start_.end(), {"--tmpfs", folder});
  }
  add_mounts(visible, start_);
  add_variables(rules, interpreter_, start_);
}

names sandbox::with_mounts(const names& mounts) const {
  constexpr std::size_t threads_each = 16;  // the kernel's limit counts threads
  auto words = start_;
  words.insert(words.end(), mounts.begin(), mounts.end());
  words.insert(words.end(), {"--remount-ro", "/dev", "--remount-ro", "/", "prlimit", "--core=0",
                             "--nproc=" + std::to_string(threads_each * processes_)});
  return words;
}

names sandbox::command(const fs::path& run) const {
  for (const auto* folder : {"scratch/out", "scratch/home", "sockets"})
    fs::create_directories(run / folder);
  return with_mounts({"--ro-bind", run / "files", run / "files", "--ro-bind", run / "sockets",
                      run / "sockets", "--bind", run / "scratch/out", run / "out", "--bind",
                      run / "scratch/home", "/scratch", "--chdir", run / "out"});
}

void sandbox::try_command(const names& words) const {
  auto all = with_mounts({"--chdir", "/tmp"});
  all.insert(all.end(), words.begin(), words.end());
  recent_output_of(all);
}

void end_sandboxes(const fs::path& run) {
  for (bool has_found = fs::exists(run / "scratch"); std::exchange(has_found, false);) {
    for (const auto& process : fs::directory_iterator("/proc")) {
      const auto id =
          static_cast<pid_t>(std::strtol(process.path().filename().c_str(), nullptr, 10));
      std::error_code other;
      if (id > 0 && fs::equivalent(process.path() / "root/scratch", run / "scratch/home", other) &&
          ::kill(id, SIGKILL) == 0)
        has_found = true;
    }
    if (has_found) std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
}

}  // namespace starling::deploy::federation
