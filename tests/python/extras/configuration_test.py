"""Nodes, hosts and checkpoints agree on what a model's outputs mean."""
import contextlib

import pytest
import torch
import transformers
from members import mesh
from script_runs import Folder
from starling._members.configuration import configuration_of, difference
from starling.pytorch import Member

LABELS = ("benign", "malignant", "normal")
SCRIPT = """import starling, torch, transformers
node = starling.this_node()
names = ["benign", "malignant", "normal"][node.number * node.config.get("step", 0):][:2]
model = transformers.BertForSequenceClassification(transformers.BertConfig(
    vocab_size=9, hidden_size=12, num_hidden_layers=1, intermediate_size=8,
    id2label=dict(enumerate(names))))
for one in starling.attach(model).rounds():
    model.classifier.bias.data += 1
    one.submit(examples=1)
"""


def classifier(first_label=0, **more):
    return transformers.BertForSequenceClassification(transformers.BertConfig(
        vocab_size=9, hidden_size=12, num_hidden_layers=1, intermediate_size=8,
        id2label=dict(enumerate(LABELS[first_label:first_label + 2])), **more))


def member(net):
    batch = {"input_ids": torch.tensor([[1], [2]]), "labels": torch.tensor([0, 1])}
    return Member(net, torch.optim.SGD(net.parameters(), lr=0.1), [batch], [batch])


def scripts_in(path):
    (path / "train.py").write_text(SCRIPT)
    return Folder(path, path / "train.py", swarm={"nodes": 2}, rounds={"max": 1})


def test_dropout_and_saving_change_no_meaning(tmp_path):
    classifier(hidden_dropout_prob=0.3).save_pretrained(tmp_path)
    loaded = transformers.BertForSequenceClassification.from_pretrained(tmp_path)
    assert difference(configuration_of(classifier()), configuration_of(loaded)) == ""
    assert configuration_of(torch.nn.Linear(1, 1)) == {}


def test_members_with_other_labels_are_rejected():
    with pytest.raises(ValueError, match="nodes 1 and 0 have different models.*id2label"):
        mesh(2).train(lambda node: member(classifier(node)), rounds=1)


def test_a_checkpoint_with_other_labels_is_rejected(tmp_path):
    swarm = mesh(2, checkpoint={"every": 1, "path": str(tmp_path / "state")})
    swarm.train(lambda _: member(classifier()), rounds=1, threads=1)
    swarm.train(lambda _: member(classifier()), rounds=2, threads=1, resume=tmp_path / "state")
    with pytest.raises(ValueError, match="another model, which differs in the model's id2label"):
        swarm.train(lambda _: member(classifier(1)), rounds=3, resume=tmp_path / "state")


def test_scripts_with_other_labels_are_rejected(tmp_path):
    folder = scripts_in(tmp_path)
    folder.run("--config=step=1", status=1)
    assert 'has id2label: {"0": "benign", "1": "malignant"} instead of' in folder.said


def test_hosts_warn_of_another_script(tmp_path):
    (tmp_path / "edited.py").write_text(SCRIPT.replace("+= 1", "+= 2"))
    fleet = scripts_in(tmp_path).started_hosts([], ["--script=edited.py"])
    with contextlib.closing(fleet):
        assert fleet.wait() == {"a": 0, "b": 0}
        assert "host b: its script, or a module that it imports, differs" in fleet.log("a")
