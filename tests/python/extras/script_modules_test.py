"""Which tensors of a script travel, and what its checkpoints hold, in PyTorch, Keras and JAX."""
import copy

import pytest
import torch
import transformers
from script_runs import Folder, distance, saved_tensors
from starling._script.torch_client import TorchClient
from starling._torch.module_state import ModuleState
from torch import nn

# Four classes, of which each node has two: a node's own model scores 50 %.
PLAIN = """
import copy, starling, torch
from torch import nn
me = starling.this_node().number
torch.manual_seed(0)
def rows(y): return torch.eye(4)[y] + 1 + 0.1 * torch.randn(len(y), 4), y
TEST, (x, y) = rows(torch.arange(80) % 4), rows(torch.arange(32) % 2 + 2 * me)
model, head = nn.Linear(4, 4), nn.Linear(4, 4)
def accuracy(forward): return float((forward(TEST[0]).argmax(1) == TEST[1]).float().mean())
def step(forward, x=x, y=y):
    optimizer.zero_grad(); nn.functional.cross_entropy(forward(x), y).backward(); optimizer.step()
"""
TWO = PLAIN + """
both, scale = nn.Sequential(model, head), nn.Parameter(torch.ones(()))
optimizer = torch.optim.SGD([*both.parameters(), scale], lr=0.1)
for round in starling.attach(ATTACHED, optimizer).rounds():
    for _ in range(5): step(lambda x: both(x) * scale)
    round.submit(examples=32)
print("accuracy", accuracy(both))
"""
SAVING = ("checkpoint.every=1", "checkpoint.path=saved")
LOCAL = "script.share_attached=false"


@pytest.fixture
def folder(tmp_path):
    return Folder(tmp_path, "", swarm={"nodes": 2})


def assert_resumes_exactly(folder, *flags):
    whole = folder.run(*SAVING, *flags, "--report=whole")
    (folder.path / "saved").unlink()
    folder.run(*SAVING, *flags, "rounds.max=2")
    assert folder.run(*SAVING, *flags, "--resume=saved")["model_hash"] == whole["model_hash"]
    return whole


@pytest.mark.parametrize("attached, flags", [
    ("model, head, scale", ("strategy.kind=scaffold",)),
    ("{'encoder': model, 'head': head, 'scale': scale}", (LOCAL,))])
def test_all_attached_modules_are_aggregated(folder, attached, flags):
    folder.write(TWO.replace("ATTACHED", attached)).run("rounds.max=60", *flags)
    assert folder.said.count("accuracy 1.0") == 2 and "warning" not in folder.said


def test_a_second_module_is_aggregated_by_default(folder):
    folder.write("""
import starling, torch
body, head = torch.nn.Linear(1, 1), torch.nn.Linear(1, 1, bias=False)
node = starling.attach(body, head)
for one in node.rounds():
    head.weight.data.fill_(10 * node.number)
    body.bias.data += 1
    one.submit(examples=10)
print("head", head.weight.item())
""").run("rounds.max=2")
    assert folder.said.count("head 5.0") == 2


def test_a_stepped_tensor_that_stays_behind_ends_the_run_unless_that_is_asked_for(folder):
    folder.write(TWO.replace("ATTACHED", "model, head")).run(status=1)
    assert "trains ['scale'], which are not aggregated" in folder.said
    result = folder.write(TWO.replace("ATTACHED", "model, head, scale")).run(LOCAL)
    assert "attach, without script.share_attached: false" in folder.said and result["rounds"] == 4


def test_an_average_without_gradients_travels_and_follows_the_starting_model(folder):
    folder.write(PLAIN + """
optimizer = torch.optim.SGD(model.parameters(), lr=0.5)
ema, constant = copy.deepcopy(model).requires_grad_(False), nn.Linear(2, 3).requires_grad_(False)
node = starling.attach(model, optimizer, ema, constant)
print("starts at", accuracy(ema))
for round in node.rounds():
    for _ in range(20):
        step(model)
        for own, new in zip(ema.parameters(), model.parameters()): own.lerp_(new.detach(), 0.1)
    round.submit(examples=32)
print("ends at", accuracy(ema))
""").run(LOCAL, "--report=first")
    assert folder.said.count("ends at 0.5") == 2
    folder.run("--start-from=first", "--report=second")
    assert folder.said.count("starts at 1.0") == folder.said.count("ends at 1.0") == 2
    folder.run("--start-from=second", LOCAL)


def test_accelerate_s_loader_and_a_counter_resume(folder):
    folder.write(PLAIN + """
import accelerate
optimizer, count = torch.optim.SGD(model.parameters(), lr=0.5), {"steps": 0}
data = accelerate.Accelerator().prepare(torch.utils.data.DataLoader(
    torch.utils.data.TensorDataset(x, y), 8, shuffle=True))
attached = [count] * starling.this_node().config.get("counts", True)
for round in starling.attach(model, optimizer, data, *attached).rounds():
    for batch in data:
        optimizer.param_groups[0]["lr"] = 0.5 * (1 - count["steps"] / 20); count["steps"] += 1
        step(model, *batch)
    round.submit(examples=32)
""")
    assert_resumes_exactly(folder)
    folder.run(*SAVING, "--config=counts=false", "rounds.max=2")
    folder.run(*SAVING, "--config=counts=false", "--resume=saved")
    assert "the learning rate was 0.325 at the checkpoint, and has started over" in folder.said


def test_a_private_loop_repeats_its_round_without_a_step(tmp_path):
    folder = Folder(tmp_path, "", swarm={"nodes": 2}).write(PLAIN + """
optimizer = torch.optim.SGD(model.parameters(), lr=0.5)
schedule = torch.optim.lr_scheduler.ExponentialLR(optimizer, 0.5)
node = starling.attach(model, optimizer, schedule)
model, optimizer, data = node.make_private(module=model, optimizer=optimizer,
    data_loader=torch.utils.data.DataLoader(torch.utils.data.TensorDataset(x, y), 8))
for round in node.rounds():
    for batch in data: step(model, *batch)
    round.submit(examples=32)
    schedule.step()
print("rate", schedule.get_last_lr())
""")
    flags = (*SAVING, "privacy.epsilon=50", "privacy.noise_multiplier=2", "strategy.local_steps=3",
             "privacy.sample_rate=0.25")
    folder.run(*flags, "rounds.max=2")
    assert folder.run(*flags, "--resume=saved")["privacy"]["steps"] == 2 * 3
    assert folder.said.count("rate [0.03125]") == 2


def test_an_overflow_of_a_fused_optimizer_leaves_scaffold_s_gradient_finite():
    model = nn.Linear(2, 1, bias=False)
    optimizer = torch.optim.AdamW(model.parameters(), fused=True)
    scaler = torch.amp.GradScaler("cpu")
    client = TorchClient(model, [optimizer], None, False)
    client._join_run(None, 0, None)
    mean = {"weight": torch.zeros(1, 2).numpy()}
    client.begin_round({"gradient_correction": copy.deepcopy(mean), "mean_gradient": mean})
    for size in float("inf"), 3:
        optimizer.zero_grad()
        scaler.scale(model(torch.full((2,), float(size))).sum()).backward()
        scaler.unscale_(optimizer)
        scaler.step(optimizer)
        scaler.update()
    client.end_round()
    assert mean["weight"].tolist() == [[3, 3]]


def test_qlora_sends_only_its_adapter_beside_a_frozen_one(tmp_path):
    peft = pytest.importorskip("peft")
    transformers.LlamaForCausalLM(transformers.LlamaConfig(
        vocab_size=9, hidden_size=64, intermediate_size=64, num_hidden_layers=1,
        num_attention_heads=2)).save_pretrained(tmp_path)
    base = transformers.AutoModelForCausalLM.from_pretrained(
        tmp_path, quantization_config=transformers.BitsAndBytesConfig(load_in_4bit=True))
    model = peft.get_peft_model(base, peft.LoraConfig(r=2))
    model.add_adapter("ref", peft.LoraConfig(r=2))
    model.set_adapter("default")
    state = ModuleState(model, None, False)
    assert any(name.endswith(".absmax") for name in state.frozen)
    assert state.shared and all(".lora_" in one and ".default." in one for one in state.shared)
    assert state.has_adapter and not state.buffers


def test_keras_is_evaluated_with_the_swarm_s_weights_and_resumes(folder):
    folder.environment["KERAS_BACKEND"] = "jax"
    folder.write("""
import keras, numpy as np, starling
me = starling.this_node().number
keras.utils.set_random_seed(0)
def rows(y): return np.eye(4)[y] + 1 + 0.1 * np.random.default_rng(0).normal(size=(len(y), 4)), y
TEST, (x, y) = rows(np.arange(80) % 4), rows(np.arange(32) % 2 + 2 * me)
model = keras.Sequential([keras.Input((4,)), keras.layers.Dropout(0.01), keras.layers.Dense(4)])
model.compile(keras.optimizers.SGD(0.5, 0.2), keras.losses.SparseCategoricalCrossentropy(True))
node = starling.attach(model, evaluate=lambda: {"examples": 80,
                                                "loss": model.evaluate(*TEST, verbose=0)})
for round in node.rounds():
    model.fit(x, y, epochs=10, verbose=0, shuffle=False)
    round.submit(examples=32)
np.save(node.output_path + "/scores.npy", model.predict(TEST[0], verbose=0))
""")
    result = assert_resumes_exactly(folder)
    scores = torch.tensor(pytest.importorskip("numpy").load(folder.path / "node-1/scores.npy"))
    labels = torch.arange(80) % 4
    assert scores.argmax(1).equal(labels)
    assert result["loss"] == pytest.approx(float(nn.functional.cross_entropy(scores, labels)), 1e-5)


def test_jax_equals_plain_averaging_and_resumes_with_optax(folder):
    source = """
import jax, jax.numpy as jnp, optax, starling
rule = optax.adam(0.1)
def first(): return {"dense": [(jnp.ones((3, 2)), jnp.zeros(2)), (jnp.ones(2), jnp.ones(2))]}
def train(params, state, me):
    leaves = lambda tree: sum(((one - me - 2) ** 2).sum() for one in jax.tree.leaves(tree))
    updates, state = rule.update(jax.grad(leaves)(params), state)
    return optax.apply_updates(params, updates), state
if __name__ == "__main__":
    model = first()
    node = starling.attach(model, own := {"optimizer": rule.init(model)})
    for round in node.rounds():
        params, own["optimizer"] = train(model, own["optimizer"], node.number)
        model.update(params)
        round.submit(examples=1)
"""
    assert_resumes_exactly(folder.write(source))
    exec(source, plain := {"__name__": "plain"})
    params = plain["first"]()
    states = [plain["rule"].init(params)] * 2
    for _ in range(4):
        both, states = zip(*(plain["train"](params, states[me], me) for me in range(2)))
        params = plain["jax"].tree.map(lambda a, b: (a + b) / 2, *both)
    wanted = {"dense.0.0": params["dense"][0][0], "dense.0.1": params["dense"][0][1],
              "dense.1": plain["jnp"].stack(params["dense"][1])}
    assert distance(saved_tensors(folder.path / "whole"),
                    {name: torch.tensor(one.tolist()) for name, one in wanted.items()}) < 1e-6
