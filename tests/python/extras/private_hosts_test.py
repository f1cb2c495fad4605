"""Row privacy, secure sums and a Byzantine node on four host processes, killed and resumed."""
import json
import os
import signal
import subprocess
import sys
import threading

import starling
import torch
from opacus.accountants import PRVAccountant
from starling.pytorch import Member
from torch import nn

SWARM = """
swarm: {name: private, nodes: 12}
topology: {kind: star}
rounds: {max: 8}
strategy: {local_steps: 4}
privacy: {epsilon: 3, delta: 1e-5, sample_rate: 0.1, noise_multiplier: 1.5}
secure_aggregation: {enabled: true}
aggregation: {rule: median, byzantine: 1}
adversaries: {nodes: [0], attack: sign_flip, scale: 30}
checkpoint: {every: 3}
hosts:
  start_within: 5min
"""


def member(node):
    torch.manual_seed(node)
    x = torch.randn(1500, 4)
    y = (x[:, 0] + x[:, 1] > 0).long()
    net = nn.Sequential(nn.Linear(4, 8), nn.Tanh(), nn.Linear(8, 2))
    return Member(net, torch.optim.SGD(net.parameters(), lr=0.5), [(x[:1000], y[:1000])],
                  [(x[1000:], y[1000:])])


def test_the_hosts_end_with_one_model_and_the_epsilon_of_opacus(tmp_path):
    import hosts
    fleet = hosts.Fleet(os.environ["STARLING_PROGRAM"], tmp_path,
                        [f"127.0.0.1:{port}" for port in hosts.free_ports(4)])
    fleet.nodes = dict.fromkeys(fleet.names, 3)
    fleet.write(SWARM)

    def start():
        return [subprocess.Popen([sys.executable, "-u", __file__, name], cwd=tmp_path, text=True,
                                 stdout=subprocess.PIPE) for name in fleet.names]

    running = start()
    try:
        assert all("paused\n" in one.stdout for one in running)
        for one in running:
            one.kill()
        assert [one.wait() for one in running] == [-signal.SIGKILL] * 4
        running = start()
        ends = [json.loads(one.communicate(timeout=600)[0].splitlines()[-1]) for one in running]
    finally:
        for one in running:
            one.kill()
    assert len({(one["model_hash"], one["privacy"]["epsilon"]) for one in ends}) == 1
    assert all(one["rounds"] == 8 and one["accuracy"] > 0.85 for one in ends)
    spent = []
    for name in fleet.names:
        # The steps that the module has seen, and one noisy row count for each start.
        steps = max(path.stat().st_size for path in tmp_path.glob(f"{name}.*.steps"))
        accountant = PRVAccountant()
        accountant.history = [(20, 1, 2), (1.5, 0.1, steps)]
        spent.append(accountant.get_epsilon(1e-5, eps_error=1e-3))
    print(ends[0]["privacy"], spent, [one["accuracy"] for one in ends])
    assert abs(ends[0]["privacy"]["epsilon"] - max(spent)) < 0.01


def run_host(name):
    def counted(node):
        def count(*_):
            with open(f"{name}.{node}.steps", "a") as file:
                file.write(".")

        one = member(node)
        one._trainer.optimizer.register_step_post_hook(count)
        return one

    def config(number):
        if number == 5 and not resumes:
            print("paused")
            threading.Event().wait()
        return {}

    resumes = os.path.exists(f"{name}.state")
    result = starling.Swarm("swarm.yaml", checkpoint={"path": f"{name}.state"}).train(
        counted, host=name, key=f"{name}.key", resume=f"{name}.state" if resumes else None,
        config=config)
    print(json.dumps(result.figures))


if __name__ == "__main__":
    run_host(sys.argv[1])
