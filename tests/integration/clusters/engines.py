#!/usr/bin/env python3
"""Runs a command beside a real cluster of three nodes, n1 to n3. It needs root.

Usage: engines.py slurm COMMAND...
       engines.py kubernetes TOOLS COMMAND...      TOOLS is the folder that set_up.sh has filled
The cluster has namespaces of its own, with no route out, and ends with the command. Kubernetes also
runs in a user namespace, because a kubelet with real privileges would change the machine's sysctls
and cgroups. The command finds the cluster's folder in CLUSTER.
"""
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time

NODES = (1, 2, 3)
HEAD = "10.77.0.254"
FIRST_USER = 200000
VOLUMES = 80
SELF = pathlib.Path(__file__).resolve()


def shell(script):
    subprocess.run(["sh", "-ec", script], check=True, stdout=sys.stderr)


def daemon(name, *words):
    with open(f"{name}.log", "a", encoding="utf-8") as log:
        return subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                start_new_session=True)


def wait_until(script, seconds=400):
    deadline = time.monotonic() + seconds
    while subprocess.run(["sh", "-c", script], capture_output=True, check=False).returncode != 0:
        assert time.monotonic() < deadline, f"not in time: {script}"
        time.sleep(0.5)


def write(name, content):
    text = content if isinstance(content, str) else json.dumps(content)
    pathlib.Path(name).write_text(text, "utf-8")


def build_network():
    names = {"127.0.0.1": "localhost", HEAD: "head", **{f"10.77.0.{n}": f"n{n}" for n in NODES}}
    write("hosts", "".join(f"{address} {name}\n" for address, name in names.items()))
    write("resolv.conf", f"nameserver {HEAD}\n")
    shell(f"""hostname head
        mount -t tmpfs none /run
        findmnt --submounts -nlo TARGET /sys/fs/cgroup | xargs -rn1 mount -o remount,bind,ro
        mount --bind hosts /etc/hosts; mount --bind resolv.conf /etc/resolv.conf
        ip link set lo up; ip link add lan up type bridge; ip address add {HEAD}/24 dev lan""")
    for n in NODES:
        shell(f"""ip netns add n{n}
            ip link add port{n} up master lan type veth peer eth0 netns n{n}
            nsenter --net=/run/netns/n{n} sh -ec 'ip link set lo up; ip link set eth0 up
                ip address add 10.77.0.{n}/24 dev eth0'""")


def start_nodes(role):
    for n in NODES:
        daemon(f"n{n}", "nsenter", f"--net=/run/netns/n{n}", "unshare", "--mount", "--uts",
               sys.executable, str(SELF), role, str(n))


def start_munge():
    """Nodes cannot share one, which would take a forwarded message for a replay."""
    shell("mkdir -p /run/munge; mount -t tmpfs -o mode=755 none /run/munge")
    daemon("munge", "munged", "--foreground", "--force", f"--key-file={os.getcwd()}/munge.key",
           "--seed-file=/run/munge/seed")
    wait_until("munge --no-input")


def slurm_head():
    build_network()
    shell("mount --bind -o ro /proc/sys /proc/sys; mkdir state; mungekey -c -k munge.key")
    start_munge()
    here = os.getcwd()
    settings = dict(
        ClusterName="test", SlurmctldHost="head", SlurmUser="root", MailProg="/bin/true",
        StateSaveLocation=f"{here}/state", SlurmdSpoolDir=f"{here}/spool-%n",
        SlurmdPidFile="/run/slurmd-%n.pid", SlurmdParameters="config_overrides",
        ProctrackType="proctrack/linuxproc", TaskPlugin="task/none", MpiDefault="none",
        JobAcctGatherType="jobacct_gather/none", SelectType="select/cons_tres",
        SelectTypeParameters="CR_CPU", PreemptType="preempt/partition_prio", PreemptMode="REQUEUE",
        AuthInfo="cred_expire=5", SchedulerParameters="sched_interval=2,batch_sched_delay=0")
    write("slurm.conf", "".join(f"{key}={value}\n" for key, value in settings.items()) +
          "NodeName=n[1-3] CPUs=8 RealMemory=8000\n"
          "PartitionName=usual Nodes=ALL Default=YES PriorityTier=1\n"
          "PartitionName=urgent Nodes=ALL PriorityTier=2\n")
    daemon("slurmctld", "slurmctld", "-D")
    start_nodes("slurm_node")
    wait_until("test \"$(sinfo --noheader --partition=usual --states=idle --format=%D)\" = 3")


def slurm_node(n):
    shell(f"hostname n{n}")
    start_munge()
    os.execvp("slurmd", ["slurmd", "-D"])


def kubernetes_head():
    build_network()
    for n in NODES:
        shell(f"ip route add 10.77.{n}.0/24 via 10.77.0.{n}")
    shell("openssl genrsa -out accounts.key 2048 2>/dev/null")
    write("tokens", "test,admin,admin,system:masters\n")
    write("kubeconfig", {
        "apiVersion": "v1", "kind": "Config", "current-context": "test",
        "users": [{"name": "admin", "user": {"token": "test"}}],
        "contexts": [{"name": "test", "context": {"cluster": "test", "user": "admin"}}],
        "clusters": [{"name": "test", "cluster": {
            "server": f"https://{HEAD}:6443", "certificate-authority": "tls/apiserver.crt"}}]})
    daemon("etcd", "etcd", "--data-dir=/run/etcd")
    daemon("api", "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--cert-dir=tls",
           f"--advertise-address={HEAD}", "--token-auth-file=tokens",
           "--service-cluster-ip-range=10.77.100.0/24", "--service-account-issuer=https://head",
           "--service-account-key-file=accounts.key",
           "--service-account-signing-key-file=accounts.key")
    wait_until("test -s tls/apiserver.crt && kubectl get --raw /readyz")
    common = ("--kubeconfig=kubeconfig", "--leader-elect=false", "--secure-port=0")
    daemon("controllers", "kube-controller-manager", *common, "--flex-volume-plugin-dir=plugins")
    daemon("scheduler", "kube-scheduler", *common)
    write("Corefile", ".:53 {\nkubernetes cluster.local {\nkubeconfig kubeconfig test\n}\n}\n")
    daemon("dns", "coredns")
    start_nodes("kubernetes_node")
    # The kubelet applies fsGroup to a volume of the type `local`, and not to a `hostPath`.
    anywhere = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "Exists"}]}
    volumes = []
    for number in range(VOLUMES):
        os.makedirs(f"volumes/v{number}")
        volumes.append({
            "apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": f"v{number}"},
            "spec": {"capacity": {"storage": "10Gi"}, "accessModes": ["ReadWriteOnce"],
                     "local": {"path": os.path.abspath(f"volumes/v{number}")},
                     "nodeAffinity": {"required": {"nodeSelectorTerms": [anywhere]}}}})
    write("volumes.json", {"apiVersion": "v1", "kind": "List", "items": volumes})
    shell("kubectl create --validate=false --filename=volumes.json >/dev/null")
    wait_until("kubectl wait --for=condition=Ready --timeout=10s node/n1 node/n2 node/n3")


def kubernetes_node(n):
    images = sorted(pathlib.Path("tools").resolve().glob("*.tar"))
    shell(f"hostname n{n}; mkdir -p n{n}/lib n{n}/log n{n}/cni")
    os.chdir(f"n{n}")
    shell("""mount --bind lib /var/lib; mount --bind log /var/log; mount -t tmpfs none /run
        mount --make-rshared /; echo 1 >/proc/sys/net/ipv4/ip_forward
        ip route add 10.77.100.0/24 dev eth0""")
    for other in set(NODES) - {int(n)}:
        shell(f"ip route add 10.77.{other}.0/24 via 10.77.0.{other}")
    write("cni/pods.conflist", {"cniVersion": "1.0.0", "name": "pods", "plugins": [{
        "type": "ptp", "ipam": {"type": "host-local", "subnet": f"10.77.{n}.0/24",
                                "routes": [{"dst": "10.77.0.0/16"}]}}]})
    write("containerd.toml", "\n".join([
        "version = 2", 'disabled_plugins = ["io.containerd.internal.v1.opt"]',
        '[plugins."io.containerd.grpc.v1.cri"]', 'sandbox_image = "localhost/pause:1"',
        "disable_cgroup = true", "disable_apparmor = true", "restrict_oom_score_adj = true",
        f'cni = {{bin_dir = "/usr/lib/cni", conf_dir = "{os.getcwd()}/cni"}}']))
    write("kubelet.json", dict(
        apiVersion="kubelet.config.k8s.io/v1beta1", kind="KubeletConfiguration",
        # Without cgroups, the kubelet crashes when it tries to resize a pod with a memory limit.
        featureGates={"KubeletInUserNamespace": True, "InPlacePodVerticalScaling": False},
        cgroupsPerQOS=False, failSwapOn=False,
        enforceNodeAllocatable=[], oomScoreAdj=0, makeIPTablesUtilChains=False,
        localStorageCapacityIsolation=False, imageGCHighThresholdPercent=100,
        evictionHard={"memory.available": "0%"}, volumePluginDir="/var/lib/plugins",
        authentication={"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
        authorization={"mode": "AlwaysAllow"}, clusterDNS=[HEAD], clusterDomain="cluster.local"))
    daemon("containerd", "containerd", "--config=containerd.toml")
    wait_until("ctr version")
    for image in images:
        subprocess.run(["ctr", "--namespace=k8s.io", "images", "import", image], check=True)
    os.execvp("kubelet", ["kubelet", "--config=kubelet.json", f"--node-ip=10.77.0.{n}",
                          f"--kubeconfig={os.environ['KUBECONFIG']}", "--cloud-provider="])


def as_other_user():
    """The words that run a command as the root of a new user namespace."""
    holder = subprocess.Popen(["unshare", "--user", "sh", "-c", "echo; sleep 10"],
                              stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
    holder.stdout.readline()
    for name in "uid_map", "gid_map":
        write(f"/proc/{holder.pid}/{name}", f"0 {FIRST_USER} 65536")
    return ["nsenter", "--user", f"--target={holder.pid}"]


def run_beside(engine, command, folder):
    environment = {name: value for name, value in os.environ.items()
                   if not name.lower().endswith("_proxy")}
    environment.update(CLUSTER=folder, SLURM_CONF=f"{folder}/slurm.conf")
    os.chmod(folder, 0o755)
    script, prefix = shutil.copy(SELF, folder), []
    if engine == "kubernetes":
        os.chown(folder, FIRST_USER, FIRST_USER)
        environment.update(KUBECONFIG=f"{folder}/kubeconfig",
                           PATH=f"{folder}/tools/programs/bin:{os.environ['PATH']}")
        # That user may be unable to enter the folders above the tools.
        prefix = ["unshare", "--mount", "sh", "-ec",
                  'mkdir tools; mount --bind "$0" tools; exec "$@"',
                  os.path.abspath(command.pop(0)), *as_other_user()]
    cluster = subprocess.Popen(
        [*prefix, "unshare", "--net", "--mount", "--uts", "--ipc", "--pid", "--fork",
         "--kill-child", "--mount-proc", "catatonit", "--", sys.executable, script, "head", engine],
        cwd=folder, env={**environment, "HOME": folder}, stdin=subprocess.PIPE,
        stdout=subprocess.PIPE)
    try:
        if not cluster.stdout.readline():
            for log in pathlib.Path(folder).glob("*.log"):
                print(f"--- {log.name}\n{log.read_text(errors='replace')[-1500:]}")
            return 1
        return subprocess.call(["nsenter", f"--target={cluster.pid}", "--net", "--mount", "--uts",
                                f"--pid=/proc/{cluster.pid}/ns/pid_for_children",
                                "env", f"--chdir={os.getcwd()}", *command], env=environment)
    finally:
        cluster.communicate()


def main(role, *words):
    if role == "head":
        {"slurm": slurm_head, "kubernetes": kubernetes_head}[words[0]]()
        print("ready", flush=True)
        return len(sys.stdin.read())
    if role.endswith("_node"):
        return {"slurm_node": slurm_node, "kubernetes_node": kubernetes_node}[role](*words)
    if os.geteuid() != 0:
        print("skipped: a cluster needs root")
        return 1 if os.environ.get("CI") else 77
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    with tempfile.TemporaryDirectory(prefix="cluster-", ignore_cleanup_errors=True) as folder:
        return run_beside(role, list(words), folder)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
