#include "deploy/server/federation/site/sandbox_driver.hpp"

#include <unistd.h>
#include <csignal>
#include <mutex>
#include <set>
#include <sstream>
#include <thread>

#include "actors/system/bounded_child_driver.hpp"
#include "messages/text/listed.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy::federation {

namespace {

// The site's own descriptors and variables must not reach even bubblewrap, whose first process the
// code sees.
constexpr const char* clean_start =
    R"(for f in /proc/$$/fd/*; do n=${f##*/}; ((n < 3)) || exec {n}>&-; done; exec -c "$@")";

/// A package that was built from source loads its compiler's C++ library, which may be anywhere.
constexpr const char* print_folders = R"(
import sys
sys.path = [one for one in sys.path if one]
import ctypes, importlib.util, json, os, re, site
package = importlib.util.find_spec("starling") or sys.exit("it cannot import starling")
for folder in package.submodule_search_locations:
    if os.path.exists(native := os.path.join(folder, "_native.abi3.so")):
        ctypes.CDLL(native)
runtime = re.findall(r" (/.*)/lib(?:stdc\+\+|gcc_s)\.so", open("/proc/self/maps").read())
print(json.dumps({"program": sys.executable, "user_base": site.getuserbase(), "folders": [
    sys.prefix, sys.base_prefix, *sys.path, *package.submodule_search_locations, *runtime]}))
)";

constexpr const char* print_environment = R"(
import sys
sys.path = [one for one in sys.path if one]
import ctypes, importlib.metadata, importlib.util, json, os
def can_import(name):
    try:
        return name.isidentifier() and importlib.util.find_spec(name) is not None
    except (ImportError, ValueError):
        return False
def gpus(library, prefix, count):
    found = ctypes.c_int()
    try:
        driver = ctypes.CDLL(library)
        getattr(driver, prefix + "Init")(0) or getattr(driver, prefix + count)(ctypes.byref(found))
    except (OSError, AttributeError):
        pass
    return found.value
names = {name for one in importlib.metadata.distributions() for name in (
    one.read_text("top_level.txt") or (one.metadata["Name"] or "").replace("-", "_")).split()}
print(json.dumps({"modules": sorted(filter(can_import, names)), "gpus": gpus(
    "libcuda.so.1", "cu", "DeviceGetCount") + gpus("libamdhip64.so", "hip", "GetDeviceCount")}))
)";

/// With -L, only links that lead nowhere have the type l.
constexpr const char* print_broken_links =
    R"(timeout 45 find -L "$0" -type l 2>/dev/null | head -n 1000)";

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

/// Those of GPU drivers, and of LD_LIBRARY_PATH unless they hold one of `secrets`.
std::vector<fs::path> driver_folders(const std::vector<fs::path>& secrets) {
  std::vector<fs::path> all{"/sys/devices/virtual/kfd", "/sys/class/kfd", "/sys/module/amdgpu",
                            "/sys/module/nvidia", "/sys/module/nvidia_uvm"};
  const char* libraries = std::getenv("LD_LIBRARY_PATH");
  std::istringstream entries(libraries != nullptr ? libraries : "");
  for (std::string one; std::getline(entries, one, ':');) {
    const auto is_shown = [&](const fs::path& secret) {
      return !secret.empty() &&
             lies_within(fs::weakly_canonical(secret), fs::weakly_canonical(one));
    };
    std::error_code unreadable;
    if (one.starts_with('/') && fs::is_directory(one, unreadable) &&
        std::ranges::none_of(secrets, is_shown))
      all.push_back(fs::path(one).lexically_normal());
  }
  return all;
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

void add_variables(const site_rules& rules, const json& python, names& words) {
  const fs::path interpreter = python.at("program").get<std::string>();
  std::map<std::string, std::string> variables{
      {"PATH", interpreter.parent_path().string() + ":/usr/local/bin:/usr/bin:/bin"},
      {"HOME", "/scratch"},
      {"PYTHONUSERBASE", python.at("user_base")},
      {"TMPDIR", "/scratch"},
      {"USER", "starling"},
      {"LANG", "C.UTF-8"},
      {"HF_HUB_OFFLINE", "1"},
      {"FLWR_TELEMETRY_ENABLED", "0"},
      {"GLOO_SOCKET_IFNAME", "lo"}};
  const names passed{"PYTHONPATH",
                     "PYTHONNOUSERSITE",
                     "LD_LIBRARY_PATH",
                     "CUDA_VISIBLE_DEVICES",
                     "CUDA_DEVICE_ORDER",
                     "HIP_VISIBLE_DEVICES",
                     "ROCR_VISIBLE_DEVICES",
                     "OMP_NUM_THREADS",
                     "OPENBLAS_CORETYPE",
                     "OPENBLAS_NUM_THREADS",
                     "TZ"};
  for (char** entry = ::environ; *entry != nullptr; ++entry) {
    const std::string line = *entry;
    const auto name = line.substr(0, line.find('='));
    if (name != line &&
        (name.starts_with("NCCL_") ||
         std::ranges::count(passed, name) + std::ranges::count(rules.variables, name) > 0))
      variables[name] = line.substr(name.size() + 1);
  }
  for (const auto& line : rules.variables) {
    if (const auto equals = line.find('='); equals != line.npos)
      variables[line.substr(0, equals)] = line.substr(equals + 1);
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
  if (shows_data) {
    visible.insert(data_ = data);
    const auto& linked = file.datasets.at(dataset).mounts;
    visible.insert(linked.begin(), linked.end());
  }
  visible.insert(rules.mounts.begin(), rules.mounts.end());
  for (const auto* mounts : {&rules.mounts, &file.datasets.at(dataset).mounts}) {
    for (const auto& one : *mounts)
      require(fs::exists(one), "mounts: " + one.string() + " does not exist");
  }
  if (!rules.models.empty()) visible.insert(rules.models);
  for (const auto& folder : python.at("folders"))
    visible.insert(fs::absolute(folder.get<std::string>()).lexically_normal());
  std::vector secrets{site, site / "member.key", file.compliance.key, file.compliance.passphrase};
  for (const auto& entry : file.datasets) {
    if (entry.second.path != data || !shows_data) secrets.push_back(entry.second.path);
  }
  for (const auto& folder : driver_folders(secrets)) visible.insert(folder);
  for (const auto& secret : secrets) require_hidden(visible, secret);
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
  add_variables(rules, python, start_);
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

std::string sandbox::output_inside(const names& words) const {
  auto all = with_mounts({"--chdir", "/tmp"});
  all.insert(all.end(), words.begin(), words.end());
  return recent_output_of(all);
}

void sandbox::try_command(const names& words) const {
  std::ignore = output_inside(words);
}

void sandbox::try_data() const {
  std::istringstream links(output_inside({"/bin/sh", "-c", print_broken_links, data_}));
  for (std::string link; std::getline(links, link);) {
    std::error_code broken;
    const auto target = fs::canonical(link, broken);
    require(static_cast<bool>(broken),
            link + " leads to " + target.string() +
                ", which code would not see; add that to the data set's `mounts`");
  }
}

std::string sandbox::compare_environment() const {
  const names probe{interpreter_, "-c", print_environment};
  const auto outside = parse_object(recent_output_of(probe));
  const auto inside = parse_object(output_inside(probe));
  names missing;
  std::ranges::set_difference(outside.at("modules").get<names>(), inside.at("modules").get<names>(),
                              std::back_inserter(missing));
  require(missing.empty(), "isolated code cannot import " + messages::listed(missing));
  require(inside.at("gpus") >= outside.at("gpus"), "isolated code sees " +
                                                       inside.at("gpus").dump() + " of " +
                                                       outside.at("gpus").dump() + " GPUs");
  return std::to_string(inside.at("modules").size()) + " modules and " + inside.at("gpus").dump() +
         " GPUs, as outside";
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
