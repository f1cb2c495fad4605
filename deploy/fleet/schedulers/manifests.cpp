#include "deploy/fleet/schedulers/manifests.hpp"

#include <algorithm>
#include <set>
#include <sstream>
#include "deploy/containers/Containerfile.hpp"
#include "deploy/containers/Containerfile.python.hpp"
#include "deploy/fleet/guard.hpp"
#include "deploy/fleet/schedulers/kubernetes_objects.hpp"
#include "deploy/fleet/schedulers/start_files.hpp"

#include "deploy/server/api/web_json.hpp"
#include "deploy/systemd/hardening.conf.hpp"

namespace starling::deploy {

namespace {

/// Each ~NAME~ of `form` becomes its value, which is not looked at again.
std::string filled_in(std::string_view form,
                      const std::map<std::string_view, std::string>& values) {
  std::string text;
  for (auto at = form.find('~'); at != form.npos; at = form.find('~')) {
    const auto end = form.find('~', at + 1);
    text.append(form.substr(0, at)).append(values.at(form.substr(at + 1, end - at - 1)));
    form.remove_prefix(end + 1);
  }
  return text.append(form);
}

constexpr std::string_view unit_form = R"([Unit]
Description=Starling host ~name~
Wants=network-online.target
After=network-online.target
StartLimitBurst=~starts~
StartLimitIntervalSec=~interval~

[Service]
ExecStart=/bin/sh %d/start
StateDirectory=starling-~name~
WorkingDirectory=%S/starling-~name~
Restart=~restart~
RestartSec=~pause~ms
RestartPreventExitStatus=2
MemoryLow=~memory~M
~credentials~~hardening~
[Install]
WantedBy=multi-user.target
)";

constexpr std::string_view job_form = R"(apiVersion: batch/v1
kind: Job
metadata: {name: starling-~name~}
spec:
  ~job~
  template:
    spec:
      ~pod~
      automountServiceAccountToken: false
      securityContext:
        {runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001,
         seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: starling
          image: ~image~
          command: ~command~
          workingDir: ~folder~
          resources: {requests: {cpu: "1", memory: ~memory~Mi}}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts: [{name: files, mountPath: /files}, {name: work, mountPath: /tmp}]
      volumes: [{name: files, ~files~}, {name: work, ~work~}]
)";

/// Keeps a host's checkpoint and report when its Job is deleted.
constexpr std::string_view claim_form = R"(apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: starling-~name~}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
---
)";

constexpr std::string_view standing_unit_form = R"([Unit]
Description=Starling ~name~
Wants=network-online.target
After=network-online.target
StartLimitIntervalSec=0

[Service]
ExecStart=:~program~ ~command~ ~folder~ --log json~listen~
# It reads variables such as https_proxy and PGPASSWORD from the file `environment` in its folder.
User=~user~
Restart=always
RestartSec=5
KillMode=mixed
ProtectSystem=strict
ReadWritePaths=~folder~ /tmp
~hardening~
[Install]
WantedBy=multi-user.target
)";

constexpr std::string_view deployment_form = R"(apiVersion: apps/v1
kind: Deployment
metadata: {name: starling-~name~}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {app: starling-~name~}}
  template:
    metadata: {labels: {app: starling-~name~}}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false~users~
      securityContext:
        {runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001,
         seccompProfile: {type: ~seccomp~}}
      containers:
        - name: starling
          image: ~image~
          workingDir: /state
          command:
            - sh
            - -ec
            - |
              rm -f site.yaml environment
              for file in $(ls /files); do
                [ -e "$file" ] || install -m 600 "/files/$file" .
              done
              # The kubelet gives the group access to all files whenever it mounts the volume.
              find . -mindepth 1 -name lost+found -prune -o -user $(id -u) -exec chmod go= {} +
              exec starling ~command~ . --log json ~flag~
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}~sandbox~}
          livenessProbe: {httpGet: {path: /healthz, ~probe~}, timeoutSeconds: 5}
          readinessProbe: {httpGet: {path: /readyz, ~probe~}, timeoutSeconds: 5}
          volumeMounts: [{name: files, mountPath: /files}, {name: state, mountPath: /state}]
      volumes:
        - {name: files, secret: {secretName: starling-~name~}}
        - {name: state, persistentVolumeClaim: {claimName: starling-~name~}}
)";

constexpr std::string_view service_form = R"(---
apiVersion: v1
kind: Service
metadata: {name: starling-~name~}
spec:
  type: LoadBalancer
  selector: {app: starling-~name~}
  ports: [{port: ~port~, targetPort: 7443}]
)";

/// A client-side apply copies each object into an annotation of at most 256 KiB. Where that fails
/// for the files, it still creates the Job, which then never starts.
constexpr const char* apply_comment =
    "# Apply with: kubectl apply --server-side -f FILE\n"
    "# Without --server-side, Kubernetes rejects more than about 195 KB of embedded files.\n";

std::string kubernetes_files(const std::string& kind, const std::string& name,
                             const std::vector<archived_file>& files) {
  auto text = "apiVersion: v1\nkind: " + kind + "\nmetadata: {name: starling-" + name + "}\n" +
              (kind == "Secret" ? "data:\n" : "binaryData:\n");
  for (const auto& one : files) text += "  " + one.name + ": \"" + to_base64(one.content) + "\"\n";
  if (text.size() > 1'000'000)
    throw std::runtime_error("a " + kind + " holds at most 1 MB, and these files have more");
  return text + "---\n";
}

/// The start limit counts manual starts too, so it is switched off where nothing restarts.
std::string systemd_unit(const fleet& f, const std::string& name, const std::string& credentials,
                         const std::string& mebibytes) {
  const bool restarts = f.restarts_max > 0;
  return filled_in(unit_form, {{"name", name},
                               {"starts", std::to_string(f.restarts_max + 1)},
                               {"interval", restarts ? "infinity" : "0"},
                               {"restart", restarts ? "on-failure" : "no"},
                               {"pause", std::to_string(f.restart_after.count() / 1000)},
                               {"memory", mebibytes},
                               {"credentials", credentials},
                               {"hardening", std::string(embedded::hardening_conf)}});
}

/// On the network of one labelled machine, because the swarm file has fixed addresses.
std::string fixed_host_manifests(const fleet& f, const std::string& name, const std::string& image,
                                 const std::vector<archived_file>& files,
                                 const std::string& mebibytes) {
  const auto& hosts = f.swarm.hosts;
  const auto& peer = std::ranges::find(hosts.list, name, &host_options::name)->peer;
  // Another swarm with this host name then gets an error for its Job, and replaces no keys.
  const auto secret = "starling-" + name + '-' + sha256(f.swarm.name + peer).substr(0, 8);
  kubernetes_host host{"starling-" + name, secret, files, image, "/tmp"};
  // A pod may have to pull its image first.
  const auto wait_for_pods = [&](const std::string& key, std::chrono::microseconds within) {
    if (within < std::chrono::minutes(10) &&
        !std::ranges::contains(f.swarm.defaults.stated_keys, key))
      host.flags.insert(host.flags.end(), {"--set", key + "=10min"});
  };
  wait_for_pods("hosts.start_within", hosts.start_within);
  wait_for_pods("hosts.return_within", hosts.return_within);
  host.restarts_max = f.restarts_max;
  host.final_statuses = {2};
  constexpr std::size_t label_max = 63;
  host.labels = {{"app.kubernetes.io/name", "starling"},
                 {"app.kubernetes.io/instance", kubernetes_name(f.swarm.name, label_max)}};
  auto& pod = host.pod["spec"];
  pod = {{"hostNetwork", true}, {"dnsPolicy", "ClusterFirstWithHostNet"}};
  pod["nodeSelector"]["starling-host"] = name;
  pod["containers"][0]["resources"]["requests"] = {{"cpu", "1"}, {"memory", mebibytes + "Mi"}};
  return apply_comment + to_yaml(objects_of(host));
}

constexpr std::size_t slurm_default_array_size = 1'001;

/// The task's memory is reserved once. The rest is for the process, its input and the compiler.
std::string batch_memory_mb(const batch_task& task) {
  return std::to_string(task.memory_mb + 512);
}

}  // namespace

std::vector<archived_file> service_files(const fleet& f, const std::string& image,
                                         const memory_requests& memory) {
  std::vector<archived_file> all{{"Containerfile", std::string(embedded::containerfile)}};
  if (f.swarm.script.enabled())
    all.push_back({"Containerfile.python", std::string(embedded::containerfile_python)});
  for (const auto& host : f.hosts) {
    const auto& name = host.name;
    if (name.size() > 50 || name.starts_with('-') || name.ends_with('-') ||
        name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") != std::string::npos) {
      throw std::runtime_error(
          "'" + name +
          "' cannot name a service (accepted: up to 50 of a-z, 0-9, and - between them)");
    }
    const auto files = start_files(f, host, true);
    std::string credentials;
    for (const auto& one : files) {
      all.push_back({name + '/' + one.name, one.content, 0600});
      credentials += "LoadCredential=" + one.name + ":/etc/starling/" + all.back().name + '\n';
    }
    const auto mebibytes = std::to_string(memory.mebibytes.at(name));
    all.push_back({"starling-" + name + ".service", systemd_unit(f, name, credentials, mebibytes)});
    all.push_back({name + ".yaml", fixed_host_manifests(f, name, image, files, mebibytes), 0600});
  }
  return all;
}

std::string slurm_script(const batch_task& task) {
  return "#!/bin/sh\n#SBATCH --job-name=starling\n#SBATCH --array=0-" +
         std::to_string(task.shards - 1) + "\n#SBATCH --mem=" + batch_memory_mb(task) +
         "M\n#SBATCH --time=" + std::to_string(task.seconds / 60 + 3) +
         "\n#SBATCH --output=shard-%A-%a.out\n#SBATCH --error=shard-%A-%a.log\nexec " +
         shell_line(task.command) + " --shard \"$SLURM_ARRAY_TASK_ID\"\n";
}

std::string slurm_warning(const batch_task& task) {
  if (task.shards <= slurm_default_array_size) return {};
  const auto count = std::to_string(task.shards);
  return "Slurm rejects an array of " + count + " shards unless its MaxArraySize is at least " +
         count + " (default: " + std::to_string(slurm_default_array_size) +
         "); check with `scontrol show config`, or lower --shards";
}

std::string kubernetes_job(const batch_task& task, const std::vector<archived_file>& files,
                           const std::string& image) {
  std::vector<std::string> command{"sh", "-c", R"(exec "$0" "$@" --shard "$JOB_COMPLETION_INDEX")"};
  command.insert(command.end(), task.command.begin(), task.command.end());
  // A Job cannot be changed, so whatever differs between two of them is in the name.
  const auto identity = as_text(command) + as_text(image);
  const auto name = sha256(kubernetes_files("ConfigMap", identity, files)).substr(0, 12);
  const auto count = std::to_string(task.shards);
  return apply_comment + kubernetes_files("ConfigMap", name, files) +
         filled_in(job_form, {{"name", name},
                              {"job", "completionMode: Indexed\n  completions: " + count +
                                          "\n  parallelism: " + count},
                              {"pod", "restartPolicy: Never"},
                              {"image", as_text(image)},
                              {"command", as_text(command)},
                              {"folder", "/files"},
                              {"work", "emptyDir: {}"},
                              {"memory", batch_memory_mb(task)},
                              {"files", "configMap: {name: starling-" + name + '}'}});
}

std::string standing_unit(const standing_service& service, const std::string& program,
                          const std::string& folder, unsigned user) {
  const auto word = [](const std::string& text) {
    std::string doubled;
    for (const char c : text) doubled.append(c == '%' ? 2 : 1, c);
    return as_text(doubled);
  };
  // It reads its owner's files, and Python's compilers need executable memory.
  std::string hardening;
  std::set<std::string> left_out{"DynamicUser", "ProtectHome", "MemoryDenyWriteExecute"};
  const auto port =
      service.listen.empty() ? service.port : service.listen.substr(service.listen.rfind(':') + 1);
  if (const auto number = std::strtoul(port.c_str(), nullptr, 10); number > 0 && number < 1024) {
    // In a user namespace, the capability would not reach the machine's ports.
    left_out.insert({"CapabilityBoundingSet", "PrivateUsers"});
    hardening =
        "CapabilityBoundingSet=CAP_NET_BIND_SERVICE\nAmbientCapabilities=CAP_NET_BIND_SERVICE\n";
  }
  // ProtectClock would allow only the clock's device.
  if (service.runs_code) left_out.insert({"PrivateDevices", "ProtectClock"});
  if (service.isolates_code) {  // a /proc with covered files cannot be mounted again
    left_out.insert(
        {"ProtectHostname", "ProtectKernelLogs", "ProtectKernelTunables", "RestrictNamespaces"});
  }
  std::istringstream lines{std::string(embedded::hardening_conf)};
  for (std::string line; std::getline(lines, line);) {
    if (!left_out.contains(line.substr(0, line.find('=')))) hardening += line + '\n';
  }
  if (service.isolates_code) {
    hardening +=
        "# For bubblewrap, which isolates submitted code.\nSystemCallFilter=@mount capset\n";
    if (user == 0)
      hardening += "CapabilityBoundingSet=CAP_SETFCAP\n";  // to map root into a namespace
  }
  return filled_in(standing_unit_form,
                   {{"name", service.name},
                    {"program", word(program)},
                    {"command", service.command},
                    {"folder", word(folder)},
                    {"listen", service.listen.empty() ? "" : " --listen " + word(service.listen)},
                    {"user", std::to_string(user)},
                    {"hardening", hardening}});
}

std::string standing_manifests(const standing_service& service,
                               const std::vector<archived_file>& files, const std::string& image) {
  const bool listens = !service.port.empty();
  const bool isolates = service.runs_code && service.isolates_code;
  const std::map<std::string_view, std::string> values{
      {"users", isolates ? "\n      # Isolated code needs user namespaces, and the Pod Security "
                           "level privileged.\n      hostUsers: false"
                         : ""},
      {"seccomp", isolates ? "Unconfined" : "RuntimeDefault"},
      {"sandbox", isolates ? ",\n                            procMount: Unmasked, appArmorProfile: "
                             "{type: Unconfined}"
                           : ""},
      {"name", service.name},
      {"command", service.command},
      {"image", as_text(image)},
      {"port", service.port},
      {"flag", listens ? "--listen 0.0.0.0:7443" : "--metrics 0.0.0.0:9464"},
      {"probe", listens ? "port: 7443, scheme: HTTPS" : "port: 9464"}};
  return kubernetes_files("Secret", service.name, files) + filled_in(claim_form, values) +
         filled_in(deployment_form, values) + (listens ? filled_in(service_form, values) : "");
}

}  // namespace starling::deploy
