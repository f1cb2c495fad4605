"""The jobs of compare.py on Dask: four tasks that count primes, submitted and fetched.

Prints the version and the jobs per second. Usage: python dask_jobs.py JOBS
"""
import concurrent.futures
import sys
import time

import distributed

SHARDS = [[7] * 3, [7] * 2, [7] * 3, [7] * 2]
BATCH = 25


def count_primes(items):
    return sum(n > 1 and all(n % d for d in range(2, int(n ** 0.5) + 1)) for n in items)


def submit_and_fetch(client, jobs):
    for _ in range(jobs // BATCH):
        batch = [client.map(count_primes, SHARDS, pure=False) for _ in range(BATCH)]
        for job in batch:
            assert sum(client.gather(job)) == 10


def main():
    jobs = int(sys.argv[1])
    with distributed.LocalCluster(n_workers=4, threads_per_worker=1, host="127.0.0.1",
                                  dashboard_address=None) as cluster, \
            distributed.Client(cluster) as client:
        submit_and_fetch(client, 4 * BATCH)
        start = time.perf_counter()
        with concurrent.futures.ThreadPoolExecutor(2) as threads:
            list(threads.map(submit_and_fetch, [client] * 2, [jobs // 2] * 2))
        print(distributed.__version__, jobs / (time.perf_counter() - start))


if __name__ == "__main__":
    main()
