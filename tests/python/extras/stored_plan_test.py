"""A second module leaves a site only if the plan that its steward saw says so."""
from script_runs import Folder, saved_tensors

TWO_MODULES = """
import starling, torch
from torch import nn
model, head = nn.Linear(4, 4), nn.Linear(4, 4)
optimizer = torch.optim.SGD([*model.parameters(), *head.parameters()], lr=0.1)
for round in starling.attach(model, head, optimizer).rounds():
    head(model(torch.ones(8, 4))).sum().backward()
    optimizer.step()
    round.submit(examples=8)
"""


def test_a_stored_plan_shares_no_second_module(tmp_path):
    folder = Folder(tmp_path, "", (1, 1), rounds={"max": 1}).write(TWO_MODULES)
    with folder.federation() as sites:
        new = sites.train()
        stored = sites.submit_stored(*map(str, folder.launch()), "--data=patients",
                                     file=tmp_path / "swarm.yaml")
        for run, tensors in (new, 4), (stored, 2):
            sites.verified(run)
            assert len(saved_tensors(sites.folder / run)) == tensors
