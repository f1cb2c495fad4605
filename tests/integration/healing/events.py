"""What happens to a swarm. Each event starts the hosts, and returns once its faults are over.

Events are paced by the rounds that hosts close. Only the length of a fault is a time.
"""
import shutil
import signal
import subprocess
import time

from provisioned import names, require

EVENTS = {}
# Rounds that remain for a host to come back in. It needs about five on an idle machine.
RETURN_ROUNDS = 40
FIRST_FAULT_ROUND = 4


def event(function):
    EVENTS[function.__name__] = function
    return function


def prepare(swarm, rounds=FIRST_FAULT_ROUND + RETURN_ROUNDS, hard=False, program=None):
    swarm.plan(rounds, hard)
    swarm.provision(program=program)


def begin(swarm, rounds=FIRST_FAULT_ROUND + RETURN_ROUNDS, hard=False, program=None):
    prepare(swarm, rounds, hard, program)
    swarm.start(*swarm.hosts, program=program)
    swarm.reach(FIRST_FAULT_ROUND)


def pick(swarm, *numbers):
    return [swarm.hosts[number] for number in numbers]


def without(swarm, lost):
    return [host for host in swarm.hosts if host not in lost]


def lacks_essential_host(swarm, lost):
    """Whether the only root is lost, or an input that the defence of an aggregator needs."""
    needs_all = swarm.topology == "hierarchical" and swarm.is_defended
    return needs_all or (swarm.has_root and swarm.hosts[0] in lost)


def must_wait(swarm, lost):
    return lacks_essential_host(swarm, lost) or 2 * len(lost) >= len(swarm.hosts)


def expect_waiting(swarm, lost):
    """The others say whom they wait for, save their state, and stay."""
    others, missing = without(swarm, lost), {host.name for host in lost}
    # One essential host is reason enough, so the message may precede the loss of the next.
    named_min = 1 if lacks_essential_host(swarm, lost) else len(lost)
    for host in others:
        swarm.wait_until(lambda: len(host.awaited & missing) >= named_min,
                         f"{host.name} to say that it waits for {names(lost)}", needing=others)
        swarm.wait_until(lambda: not host.round or (host.folder / "checkpoint").exists(),
                         f"a checkpoint of {host.name}, which waits", needing=others)
    until = time.monotonic() + 3
    swarm.wait_until(lambda: time.monotonic() > until, "the hosts to go on waiting", needing=others)
    require(all(host.runs() for host in others), "a host has ended instead of waiting")
    swarm.has_waited = True


def expect_reaction(swarm, lost):
    """The others wait if they must, and close rounds otherwise. Returns whether they wait."""
    if must_wait(swarm, lost):
        expect_waiting(swarm, lost)
        return True
    swarm.advance(2, without(swarm, lost))
    return False


def bring_back(swarm, lost, **how):
    swarm.start(*lost, **how)
    swarm.reach(1, lost)
    swarm.advance(1)


def do_without(swarm, lost):
    """The hosts stay away, unless the swarm cannot finish without them."""
    if expect_reaction(swarm, lost):
        swarm.network.heal()
        bring_back(swarm, lost)


def lose_power(swarm, *numbers):
    """No packet tells the others."""
    begin(swarm)
    lost = pick(swarm, *numbers)
    swarm.cut_off(*lost)
    swarm.stop(*lost)
    do_without(swarm, lost)


def reboot(swarm, lost, how=signal.SIGKILL, keeps_disk=True):
    swarm.stop(*lost, how=how)
    for host in lost:
        require(how == signal.SIGKILL or (host.folder / "checkpoint").exists(),
                f"{host.name} has saved no checkpoint after {how.name}")
        if not keeps_disk:
            shutil.rmtree(host.folder)
    expect_reaction(swarm, lost)
    bring_back(swarm, lost)


def replace(swarm, host):
    """A machine with a new key and an empty disk takes over the host's name and address."""
    key = (host.folder / "node.key.pub").read_bytes()
    swarm.stop(host, how=signal.SIGTERM)
    shutil.rmtree(host.folder)
    shutil.rmtree(swarm.folder / "hosts" / host.name)
    swarm.provision()
    swarm.hand_out_list(swarm.up())
    bring_back(swarm, [host])
    require((host.folder / "node.key.pub").read_bytes() != key, f"{host.name} has its old key")


@event
def none(swarm):
    begin(swarm, 20)


@event
def never_starts(swarm):
    prepare(swarm)
    lost = pick(swarm, 3)
    swarm.start(*without(swarm, lost))
    do_without(swarm, lost)


@event
def late(swarm):
    prepare(swarm)
    lost = pick(swarm, 3)
    swarm.start(*without(swarm, lost))
    expect_reaction(swarm, lost)
    bring_back(swarm, lost)


@event
def dies(swarm):
    lose_power(swarm, 3)


@event
def first_dies(swarm):
    lose_power(swarm, 0)


@event
def two_die(swarm):
    """In a ring, these are both neighbours of h2."""
    lose_power(swarm, 1, 3)


@event
def three_die_in_turn(swarm):
    begin(swarm, 10 + RETURN_ROUNDS)
    lost = []
    for host in pick(swarm, 4, 3, 2):
        lost.append(host)
        is_waiting = len(lost) > 1 and must_wait(swarm, lost[:-1])
        swarm.stop(host)
        if not is_waiting:
            expect_reaction(swarm, lost)
    bring_back(swarm, lost)


@event
def returns(swarm):
    begin(swarm)
    reboot(swarm, pick(swarm, 3))


@event
def returns_empty(swarm):
    begin(swarm)
    reboot(swarm, pick(swarm, 3), keeps_disk=False)


@event
def first_returns_empty(swarm):
    begin(swarm, 15 + RETURN_ROUNDS)
    swarm.reach(18)  # so that a new beginning would show in the loss
    reboot(swarm, pick(swarm, 0), keeps_disk=False)


@event
def neighbours(swarm):
    begin(swarm)
    reboot(swarm, pick(swarm, 2, 3))


@event
def three_restart(swarm):
    begin(swarm, 15 + RETURN_ROUNDS)
    swarm.reach(18)
    reboot(swarm, pick(swarm, 2, 3, 4))


@event
def all_restart(swarm):
    begin(swarm)
    swarm.stop(*swarm.hosts)
    bring_back(swarm, swarm.hosts)


@event
def all_but_one_restart(swarm):
    begin(swarm)
    swarm.stop(*swarm.hosts)
    lost = pick(swarm, 3)
    swarm.start(*without(swarm, lost))
    do_without(swarm, lost)


def stop_two_in_turn(swarm, how):
    """In a hierarchy, an aggregator and then the root."""
    begin(swarm, 10 + RETURN_ROUNDS)
    for host in pick(swarm, 3, 0):
        reboot(swarm, [host], how)


@event
def sigterm(swarm):
    stop_two_in_turn(swarm, signal.SIGTERM)


@event
def sigusr1(swarm):
    stop_two_in_turn(swarm, signal.SIGUSR1)


@event
def sleeps(swarm):
    begin(swarm, 15 + RETURN_ROUNDS)
    swarm.hosts[3].process.send_signal(signal.SIGSTOP)
    time.sleep(15)
    swarm.hosts[3].process.send_signal(signal.SIGCONT)
    swarm.advance(2)


def split_for(swarm, seconds):
    begin(swarm, round(1.25 * seconds) + RETURN_ROUNDS)
    minority = pick(swarm, 3, 4)
    swarm.cut_off(*minority)
    time.sleep(seconds)
    if seconds > 60:
        expect_waiting(swarm, without(swarm, minority))
    swarm.network.heal()
    swarm.advance(2)


@event
def partition(swarm):
    split_for(swarm, 15)


@event
def long_partition(swarm):
    """Longer than a minute, which a run of release 0.5.0 may have for `hosts.return_within`."""
    split_for(swarm, 80)


@event
def one_way(swarm):
    """For the rest of the run, h3 hears all but h2."""
    begin(swarm)
    swarm.network.cut((2, 3))


@event
def one_link_left(swarm):
    """For a while, h3 reaches only h0, and thus no majority. In a hierarchy, h4 is below it."""
    begin(swarm, 20 + RETURN_ROUNDS)
    swarm.network.split([3], [host.machine for host in without(swarm, pick(swarm, 0, 3))])
    if not lacks_essential_host(swarm, pick(swarm, 3)):
        swarm.advance(15, pick(swarm, 0, 1, 2) if swarm.aggregators else
                      without(swarm, pick(swarm, 3)))
    swarm.network.heal()
    swarm.advance(2)


@event
def full_disk(swarm):
    host, size = swarm.hosts[3], 2 << 20
    host.folder.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={size}", "tmpfs", host.folder], check=True)
    swarm.cleanup.callback(subprocess.run, ["umount", "--lazy", host.folder], check=True)
    swarm.may_fail.append(host)
    begin(swarm)
    with open(host.folder / "ballast", "wb", buffering=0) as ballast:
        ballast.write(bytes(size))  # a short write, of all that is free


@event
def new_address(swarm):
    """Only the host that moves restarts."""
    begin(swarm, 10 + RETURN_ROUNDS)
    host = swarm.hosts[2]
    swarm.stop(host)
    host.machine = len(swarm.hosts)
    swarm.entries[2]["address"] = swarm.address(host.machine)
    swarm.provision()
    swarm.hand_out_list(swarm.up())
    swarm.install(host)
    bring_back(swarm, [host])
    swarm.wait_for_end()
    if not swarm.has_root and host.process.returncode == 0:
        require(host.result()["per_round"][-1]["live_nodes"] == len(swarm.hosts),
                "some hosts have not found h2 at its new address")


@event
def rolling(swarm):
    begin(swarm, 10 * len(swarm.hosts) + RETURN_ROUNDS)
    for host in swarm.hosts:
        swarm.stop(host, how=signal.SIGTERM)
        bring_back(swarm, [host])


@event
def upgrade(swarm):
    """From the last release: leaves, aggregators, and the root."""
    swarm.settings["checkpoint"] = {"every": 1}
    swarm.has_earlier_defaults = True
    begin(swarm, 10 * len(swarm.hosts) + RETURN_ROUNDS, program=swarm.old_program)
    for host in sorted(reversed(swarm.hosts),
                       key=lambda host: (host.number == 0, host.number in swarm.aggregators)):
        swarm.stop(host, how=signal.SIGTERM)
        bring_back(swarm, [host], more=["--resume", "checkpoint"])
        swarm.advance(2)


@event
def added(swarm):
    begin(swarm, 10 + RETURN_ROUNDS)
    earlier, host = swarm.up(), swarm.new_host()
    swarm.provision("--add", host.name, "--address", swarm.address(host.machine))
    swarm.hand_out_list(earlier)
    bring_back(swarm, [host])


@event
def removed(swarm):
    """The host is running, gets the new list like the others, and must end by itself."""
    begin(swarm)
    host = swarm.hosts[-1]
    swarm.provision("--remove", host.name)
    swarm.hand_out_list(swarm.hosts)
    host.is_up = False
    swarm.wait_until(lambda: not host.runs(), f"{host.name} to end", needing=swarm.up())
    swarm.advance(2)
    swarm.unlisted.append(host)


@event
def one_replaced(swarm):
    begin(swarm, 10 + RETURN_ROUNDS)
    replace(swarm, swarm.hosts[3])


@event
def replaced(swarm):
    """No machine that has begun the run is there at its end."""
    begin(swarm, 16 * len(swarm.hosts) + RETURN_ROUNDS, hard=True)
    for host in swarm.hosts:
        replace(swarm, host)
