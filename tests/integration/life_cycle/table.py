"""The rows. Each pair of values is in a row that runs, or else the product rejects that pair."""
import itertools
import typing


class Row(typing.NamedTuple):
    workload: str
    protection: str
    place: str
    topology: str

    def pairs(self):
        return set(itertools.combinations(self, 2))


TOPOLOGIES = ("star", "mesh", "hierarchical", "gossip", "ring")
# Peers that hear only their neighbours, as in gossip and a ring. They have no rows of their own.
OTHER_SPARSE_TOPOLOGIES = ("torus", "hypercube", "regular", "edges", "pairs")

# A program always runs as a star. It accepts the word `gossip`, which is the key's base value.
ROWS = [Row(*line.split()) for line in """
native         none            hosts        gossip
native         robust_rule     federation   ring
native         row_privacy     cluster      mesh
native         row_privacy     federation   hierarchical
native         row_privacy     one_process  star
native         member_privacy  federation   star
native         secure_sums     one_process  hierarchical
native         personal_layers hosts        ring

script         none            federation   mesh
script         robust_rule     cluster      gossip
script         row_privacy     hosts        gossip
script         member_privacy  hosts        star
script         secure_sums     one_process  hierarchical
script         personal_layers one_process  ring

member         none            cluster      ring
member         robust_rule     one_process  gossip
member         row_privacy     one_process  ring
member         member_privacy  one_process  star
member         secure_sums     one_process  hierarchical
member         personal_layers hosts        mesh
member         personal_layers federation   gossip

trainer_actor  none            one_process  ring
trainer_actor  robust_rule     hosts        gossip
trainer_actor  member_privacy  cluster      star
trainer_actor  secure_sums     hosts        mesh
trainer_actor  personal_layers hosts        hierarchical

process        none            hosts        hierarchical
process        robust_rule     one_process  ring
process        member_privacy  one_process  star
process        secure_sums     cluster      mesh
process        personal_layers one_process  gossip

flower         none            hosts        gossip
flower         robust_rule     one_process  ring
flower         member_privacy  one_process  star
flower         secure_sums     one_process  mesh
flower         personal_layers cluster      hierarchical
flower         personal_layers federation   star

split          none            hosts        mesh
split          none            cluster      mesh
split          robust_rule     one_process  mesh

program        none            hosts        star
program        robust_rule     one_process  gossip
program        secure_sums     federation   star

search         none            one_process  star
search         none            cluster      ring
search         none            one_process  hierarchical
search         none            hosts        star
search         none            one_process  mesh
search         none            hosts        gossip

reinforcement  none            cluster      gossip
reinforcement  none            hosts        ring
reinforcement  robust_rule     one_process  hierarchical
reinforcement  member_privacy  one_process  star
reinforcement  secure_sums     hosts        mesh

boards         none            hosts        hierarchical
boards         none            one_process  ring
boards         none            hosts        gossip
boards         robust_rule     one_process  star
boards         robust_rule     hosts        mesh
""".splitlines() if line.strip()]

# Each value of the first column with each of the second, and what the error must name.
REJECTED = {(one, other): named for ones, others, named in [
    ("trainer_actor process flower split program search reinforcement boards", "row_privacy",
     "privacy"),
    ("split program search boards", "member_privacy", "privacy"),
    ("split search boards", "secure_sums", "secure_aggregation"),
    ("split program search reinforcement boards", "personal_layers", "personal"),
    ("search", "robust_rule", "aggregation"),
    ("program", "cluster", "program"),
    ("boards", "cluster federation", "radio|boards"),
    ("trainer_actor", "federation", "client.py"),
    ("process", "federation", "strategy.command"),
    ("split", "federation", "split|data"),
    ("search", "federation", "objective|search"),
    ("reinforcement", "federation", "environment|reinforcement"),
    ("split", "star hierarchical gossip ring", "topology"),
    ("program", "mesh hierarchical ring", "topology"),
    ("member_privacy", "mesh hierarchical gossip ring", "topology"),
    ("secure_sums", "gossip ring", "topology"),
] for one in ones.split() for other in others.split()}


def row_with(pair):
    """The plainest row with this pair, and with as few other rejected pairs as can be."""
    plain = (["native"], ["none"], ["one_process"], ["mesh", "star"])
    columns = [[value for value in pair if value in values] or default
               for values, default in zip(map(set, zip(*ROWS)), plain)]
    rows = map(Row._make, itertools.product(*columns))
    return min(rows, key=lambda row: len(row.pairs() & REJECTED.keys()))
