#!/usr/bin/env python3
"""`starling up --on kubernetes` and `--services` on a real Kubernetes, under `restricted`.

Usage: engines.py kubernetes TOOLS kubernetes_test.py STARLING
"""
import itertools
import json
import os
import pathlib
import shutil
import sys

import runs
from runs import until

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
from prometheus_test import query, running  # noqa: E402

SERVER = "127.0.0.1:9090"  # in the cluster's own network namespace
PROMETHEUS = ["prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=series",
              f"--web.listen-address={SERVER}"]
NUMBERS = itertools.count()
# Each node offers the machine's few cores, which several swarms are to share.
SMALL = "spec: {containers: [{resources: {requests: {cpu: 10m}}}]}\n"
DISCOVERY = """
global: {scrape_interval: 1s}
scrape_configs:
  - job_name: starling
    kubernetes_sd_configs: [{role: pod, kubeconfig_file: "%s", namespaces: {names: [%s]}}]
    relabel_configs:
      - source_labels: [__meta_kubernetes_pod_label_app_kubernetes_io_name,
                        __meta_kubernetes_pod_container_port_name]
        regex: starling;metrics
        action: keep
      - {source_labels: [__meta_kubernetes_pod_annotation_starling_host], target_label: instance}
      - source_labels: [__meta_kubernetes_pod_annotation_prometheus_io_param_token]
        target_label: __param_token
"""


class Kubernetes(runs.Runs, runs.Workplace):
    engine = "kubernetes"

    def setUp(self):
        super().setUp()
        self.namespace = f"test-{os.getpid()}-{next(NUMBERS)}"
        self.kubectl("create", "namespace", self.namespace)
        self.enforce("restricted")
        self.write("claim.json", {
            "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "tables"},
            "spec": {"accessModes": ["ReadWriteOnce"],
                     "resources": {"requests": {"storage": "1"}}}})
        self.kubectl("create", "--filename=claim.json")
        volume = until(lambda: self.get("pvc", "tables")["spec"].get("volumeName"))
        self.volume = pathlib.Path(os.environ["CLUSTER"], "volumes", volume)
        shutil.copytree(self.folder / "sites", self.volume / "sites")
        self.write("pod.yaml", SMALL)
        self.flags = ["--namespace", self.namespace, "--claim=tables", "--pod-template=pod.yaml"]

    def kubectl(self, *words):
        return self.tool("kubectl", f"--namespace={self.namespace}", *words)

    def get(self, *words):
        return json.loads(self.kubectl("get", "--output=json", *words))

    def enforce(self, level):
        self.kubectl("label", "--overwrite", "namespace", self.namespace,
                     f"pod-security.kubernetes.io/enforce={level}")

    def share(self, file):
        below = pathlib.Path(file).name if pathlib.Path(file).is_absolute() else file
        shutil.copy(self.folder / file, self.volume / below)
        return f"/data/{below}"

    def is_clean(self, name):
        return not self.get("jobs,pods,services,secrets,pvc",
                            f"--selector=app.kubernetes.io/instance={name}")["items"]

    def running_pods(self, job):
        return self.get("pods", f"--selector=job-name={job}",
                        "--field-selector=status.phase=Running")["items"]

    def evict(self, job):
        pod = until(lambda: self.running_pods(job))[0]["metadata"]["name"]
        self.write("eviction.json",
                   {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}})
        self.kubectl("create", f"--raw=/api/v1/namespaces/{self.namespace}/pods/{pod}/eviction",
                     "--filename=eviction.json")
        until(lambda: any(one["metadata"]["name"] != pod for one in self.running_pods(job)))
        self.assertEqual(self.get("job", job)["status"].get("failed", 0), 0)

    def disturb(self, report, host):
        self.evict(f"{self.status(report)['name']}-{host}")

    def test_prometheus_finds_the_pods_which_have_the_template_and_the_resources(self):
        self.write("pod.yaml", "metadata: {labels: {team: a}}\nspec:\n"
                   "  nodeSelector: {kubernetes.io/hostname: n2}\n  containers:\n"
                   "    - {env: [{name: PLACE, value: '7'}], resources: {requests: {cpu: 10m}}}\n")
        self.up("run", "--detach", "--memory=600M", "--set=faults.work=1s", "--set=rounds.max=999")
        self.await_round("run", 1)
        pod, = self.running_pods(self.status("run")["name"] + "-1")
        container, = pod["spec"]["containers"]
        self.assertEqual((pod["spec"]["nodeName"], pod["metadata"]["labels"]["team"]), ("n2", "a"))
        self.assertIn({"name": "PLACE", "value": "7"}, container["env"])
        self.assertEqual(container["resources"]["limits"], {"memory": "600Mi"})
        self.write("prometheus.yml", DISCOVERY % (os.environ["KUBECONFIG"], self.namespace))
        with running(PROMETHEUS, self.folder, "prometheus.log"):
            until(lambda: {labels["instance"] for labels, _ in query(SERVER, "starling_round > 0")}
                  == set(runs.SITES))

    def test_what_the_cluster_cannot_run_is_said_at_once(self):
        usual, self.flags = self.flags, ["--namespace", self.namespace]
        self.assertIn("name its claim with --claim", self.up("run", status=2))
        self.assertIn('"absent" not found', self.up("run", "--claim=absent", status=2))
        self.flags = usual
        self.write("pod.yaml", "spec: {hostNetwork: true}")
        self.assertIn("violates PodSecurity", self.up("run", status=2))
        self.assertFalse(list(self.folder.glob("run*")))
        self.write("pod.yaml", SMALL.replace("resources", "imagePullPolicy: Never, resources"))
        self.assertIn("absent:1", self.up("run", "--image=absent:1", status=1))

    def test_the_manifests_of_a_fleet_survive_an_eviction_and_a_second_swarm(self):
        self.enforce("privileged")
        names = ("ant", "bee", "cat")
        for n, name in enumerate(names, 1):
            self.kubectl("label", "--overwrite", "node", f"n{n}", f"starling-host={name}")
        self.write("train.py", "import time, numpy, starling\nweights = [numpy.zeros(2, 'f')]\n"
                   "for round in starling.attach(weights).rounds():\n"
                   "    time.sleep(0.5); weights[0] = weights[0] + 1; round.submit(examples=1)\n")
        self.write("fixed.yaml", "swarm: {nodes: 3}\ntopology: {kind: star}\n"
                   "rounds: {max: 40}\nhosts:\n  list:\n" + "".join(
                       f"    - {{name: {name}, address: '10.77.0.{n}:7600', nodes: 1}}\n"
                       for n, name in enumerate(names, 1)))
        self.write("fleet.yaml", {"swarm": "fixed.yaml", "hosts": [
            {"name": name, "at": "here", "directory": name} for name in names]})
        for swarm in "first", "second":
            self.call("provision", "fleet.yaml", "--script=train.py", "-o", f"{swarm}-hosts")
            self.call("up", f"{swarm}-hosts/fleet.yaml", "--services", swarm)
        self.kubectl("apply", "--server-side", "--filename=first")
        until(lambda: self.running_pods("starling-ant") and
              '"round 1/' in self.kubectl("logs", "job/starling-ant"))
        said = self.ends(self.start("kubectl", "apply", "--server-side", "--filename=second",
                                    f"--namespace={self.namespace}"), 1)
        self.assertIn("immutable", said)
        self.evict("starling-ant")
        self.kubectl("wait", "jobs", "--all", "--for=condition=Complete", "--timeout=240s")
        volume = self.get("pvc", "starling-ant")["spec"]["volumeName"]
        self.assertEqual(self.result(self.volume.parent / volume / "report")["rounds"], 40)


if __name__ == "__main__":
    runs.main()
