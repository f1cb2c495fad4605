"""Times an all-reduce of PyTorch's gloo between processes on loopback: a plain sum, unsigned.

Usage: python gloo.py PROCESSES BYTES ROUNDS [RANK STORE]
With RANK, this is one of the processes, which meet at the file STORE.
Prints a JSON list with the seconds of each round, after two rounds of warm-up.
"""
import json
import os
import sys
import tempfile
import time

import torch
from torch import distributed, multiprocessing

WARM_UP_ROUNDS = 2


def reduce(rank, processes, size_bytes, rounds, store):
    torch.set_num_threads(1)
    distributed.init_process_group("gloo", f"file://{store}", rank=rank, world_size=processes)
    model = torch.zeros(size_bytes // 4)
    ends = []
    for _ in range(WARM_UP_ROUNDS + rounds):
        distributed.all_reduce(model)
        ends.append(time.perf_counter())
    distributed.barrier()
    if rank == 0:
        timed = ends[WARM_UP_ROUNDS - 1:]
        print(json.dumps([end - start for start, end in zip(timed, timed[1:])]), flush=True)
    distributed.destroy_process_group()


def main():
    processes, size_bytes, rounds = map(int, sys.argv[1:4])
    if sys.argv[4:]:
        return reduce(int(sys.argv[4]), processes, size_bytes, rounds, sys.argv[5])
    os.environ["GLOO_SOCKET_IFNAME"] = "lo"
    with tempfile.TemporaryDirectory(prefix="starling-gloo-") as folder:
        multiprocessing.start_processes(reduce, (processes, size_bytes, rounds, f"{folder}/store"),
                                        processes, start_method="fork")


if __name__ == "__main__":
    main()
