"""Trains in a new interpreter beside other libraries, and reports what the process went through.

As a program: shared_process.py MODULE… imports these in order, and prints the facts as JSON.
The module `openblas` is the system's OpenBLAS, loaded globally as some builds of PyTorch load it.
Likewise, `libstdc++` is the system's C++ library.
"""
import ctypes
import importlib
import json
import os
import subprocess
import sys

SWARM = {"swarm": {"nodes": 3}, "topology": {"kind": "mesh"}, "rounds": {"max": 2},
         "model": {"kind": "mlp", "layers": [784, 64, 10]},
         "strategy": {"kind": "sgd", "batch": 128, "local_steps": 3},
         "data": {"kind": "digits", "samples": 600}}
RUN_THREADS = 2
# Beside the workers: the actor system's clock, printer and logger, and the caller of the run.
SERVICE_THREADS_MAX = 6


def environment():
    """Without settings for BLAS or OpenMP, as users have it."""
    return {name: value for name, value in os.environ.items()
            if not name.startswith(("OPENBLAS_", "OMP_", "MKL_", "STARLING_"))}


def hash_from_the_program(folder):
    (folder / "swarm.yaml").write_text(json.dumps(SWARM), encoding="utf-8")
    done = subprocess.run([os.environ["STARLING_PROGRAM"], "run", "swarm.yaml", "--json", "-"],
                          cwd=folder, env=environment(), stdout=subprocess.PIPE, check=True)
    return json.loads(done.stdout)["model_hash"]


def check(order, model_hash):
    done = subprocess.run([sys.executable, __file__, *order], env=environment(),
                          stdout=subprocess.PIPE, check=True, timeout=300)
    facts = json.loads(done.stdout)
    assert facts["model_hash"] == model_hash
    assert facts["threads_from_import"] == 0
    assert facts["threads_from_run"] <= RUN_THREADS + SERVICE_THREADS_MAX
    assert facts["pools_after"] == facts["pools_before"] != {}
    assert facts["variables"] == []
    assert facts["least_value"] < 1e-2  # of a bowl, by CMA-ES, which calls LAPACK
    assert facts["products_are_exact"]


def threads():
    return len(os.listdir("/proc/self/task"))


def pools():
    """The threads that each BLAS and OpenMP library in the process is set to use."""
    import threadpoolctl

    return {pool["filepath"]: pool["num_threads"] for pool in threadpoolctl.threadpool_info()}


def products_are_exact():
    """Sums of small whole numbers are exact in float32, and integer products use no BLAS."""
    numpy = sys.modules["numpy"]
    whole = numpy.random.default_rng(1).integers(-9, 9, (200, 200))
    real = whole.astype("float32")
    found = [real @ real]
    if torch := sys.modules.get("torch"):
        found.append((torch.from_numpy(real) @ torch.from_numpy(real)).numpy())
    return all(numpy.array_equal(product, whole @ whole) for product in found)


def import_all(order):
    """Returns how many threads the import of Starling started, apart from NumPy's."""
    started = None
    for name in order:
        if name == "openblas":
            ctypes.CDLL("libopenblas.so.0", ctypes.RTLD_GLOBAL)
        elif name == "libstdc++":
            ctypes.CDLL("libstdc++.so.6", ctypes.RTLD_GLOBAL)
        elif name == "starling":
            importlib.import_module("numpy")
            before = threads()
            importlib.import_module(name)
            started = threads() - before
        else:
            importlib.import_module(name)
    return started


def main(order):
    facts = {"threads_from_import": import_all(order), "pools_before": pools()}
    starling, before, during = sys.modules["starling"], threads(), []
    result = starling.Swarm(**SWARM).train(threads=RUN_THREADS,
                                           on_round=lambda _: during.append(threads()))
    bowl = starling.Swarm(nodes=1, strategy={"kind": "cma_es"}).minimise(
        lambda point: float(point @ point), [-1] * 3, [2] * 3, rounds=40)
    getenv = ctypes.CDLL(None).getenv  # os.environ does not see what C code sets
    getenv.restype = ctypes.c_char_p
    facts.update(model_hash=result.figures["model_hash"], least_value=bowl.loss,
                 threads_from_run=max(during) - before, products_are_exact=products_are_exact(),
                 pools_after=pools(),
                 variables=[name for name in ("OPENBLAS_CORETYPE", "OPENBLAS_NUM_THREADS")
                            if getenv(name.encode())])
    print(json.dumps(facts))


if __name__ == "__main__":
    main(sys.argv[1:])
