"""What must hold at the end of every run, whatever has happened during it."""
import math

from provisioned import BATCH, EASY_ROWS, HARD_ROWS, STEPS, final_figures, require, statuses

# A host's last updates before a fault may be used in rounds that it does not see close.
COUNT_EXCESS_MAX = 3
# Around a fault, a host closes some rounds in which its update has reached nobody in time.
COUNT_SHORTFALL_MAX = 8
TRAINING_SHARE_MIN = 0.75
ACCURACY_DIFFERENCE_MAX = 0.01


def judge(swarm):
    """Waits for the end. Returns figures for the reader, or raises `Failure`."""
    results, counts = check_result(swarm)
    return f"counts {list(counts.values())}, {check_training(swarm, results)}"


def check_result(swarm):
    """Waits for one verified record with true counts. Returns the results and the counts."""
    swarm.wait_for_end()
    failed = [host for host in swarm.up() if host.process.returncode != 0]
    require(all(host in swarm.may_fail for host in failed), statuses(failed))
    results = {host: host.result() for host in swarm.up() if host not in failed}
    record = one_record(swarm, results)
    for host in results:
        if host not in swarm.may_fail:
            swarm.command("verify", host.folder / "report")
    counts = {site["host"]: site["rounds"] for site in record["sites"]}
    for host, result in results.items():
        check_count(swarm, host, result, counts)
    return results, counts


def one_record(swarm, results):
    records = [result["result_record"] for result in results.values()]
    first = records[0]
    for key in "rounds", "model_hash", "run_id", "sites":
        require(all(record[key] == first[key] for record in records),
                f"the hosts' records differ in `{key}`")
    require(first["rounds"] == swarm.rounds_max, f"success after only {first['rounds']} rounds")
    require(first["model_hash"] or swarm.has_earlier_defaults, "success without an agreed model")
    for host in swarm.unlisted:
        require(host.name not in first["signatures"], f"{host.name} has signed after its removal")
    return first


def mean_batch(swarm, result):
    """The last batch of a pass over the training rows may be short."""
    if "held_out" not in result:
        return BATCH
    rows = (HARD_ROWS if swarm.has_hard_task else EASY_ROWS) - result["held_out"]["examples"]
    return rows / math.ceil(rows / BATCH)


def check_count(swarm, host, result, counts):
    require(host.name in counts, f"the record omits {host.name}")
    count, trained = counts[host.name], len(host.closed)
    # `samples` begins anew with each process, and with each list of hosts.
    if host.starts == 1 and not any(other.lists_taken_up for other in swarm.hosts):
        trained = min(trained, int(result["samples"] / (STEPS * mean_batch(swarm, result))))
    require(count <= min(swarm.rounds_max, trained + COUNT_EXCESS_MAX * host.starts),
            f"{host.name} has trained in {trained} rounds, but its count is {count}")
    require(count >= max(1, len(host.evaluated) - COUNT_SHORTFALL_MAX),
            f"{host.name} has closed {len(host.evaluated)} rounds, but its count is {count}")


def check_training(swarm, results):
    """Compares the worst final model with the rounds of an undisturbed run."""
    finals = [final_figures(result) for result in results.values() if result["loss"] is not None]
    require(finals, "no host has evaluated a model")
    reference = swarm.undisturbed()
    loss = max(final["loss"] for final in finals)
    equivalent = sum(figures["loss"] >= loss for figures in reference)
    said = f"the loss of undisturbed round {equivalent} of {swarm.rounds_max}"
    require(equivalent >= TRAINING_SHARE_MIN * swarm.rounds_max, f"training was lost: {said}")
    if not swarm.has_hard_task:
        return said
    expected, early = reference[-1]["accuracy"], reference[len(reference) // 5]["accuracy"]
    require(early + 2 * ACCURACY_DIFFERENCE_MAX < expected < 0.98,
            f"the task is too easy to show a loss: {early:.1%} early, {expected:.1%} at the end")
    accuracy = min(final["accuracy"] for final in finals)
    compared = f"accuracy {accuracy:.2%}, undisturbed {expected:.2%}"
    require(abs(accuracy - expected) <= ACCURACY_DIFFERENCE_MAX, compared)
    return f"{said}, {compared}"
