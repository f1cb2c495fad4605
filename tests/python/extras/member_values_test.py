"""What a Member reports equals what the framework does; what it cannot follow names `attach`."""
import subprocess
import sys

import lightning
import peft
import pytest
import starling
import torch
import torchmetrics
import transformers
from starling._torch.module_state import ModuleState
from starling.pytorch import Member
from torch import nn
from torch.distributed.algorithms._checkpoint.checkpoint_wrapper import checkpoint_wrapper
from torch.utils.data import DataLoader, TensorDataset

pytestmark = pytest.mark.filterwarnings("ignore")


def star(nodes=2, **sections):
    return starling.Swarm(nodes=nodes, topology={"kind": "star"}, **sections)


def rows(count, seed, scale=1):
    draw = torch.Generator().manual_seed(seed)
    labels = (torch.rand(count, generator=draw) < 0.2).long()
    return TensorDataset(scale * (torch.randn(count, 4, generator=draw) + labels[:, None]), labels)


def normed(node, scale=1, kind=torch.optim.SGD, **options):
    torch.manual_seed(0)
    net = nn.Sequential(nn.Linear(4, 8), nn.BatchNorm1d(8), nn.ReLU(), nn.Linear(8, 2))
    return Member(net, kind(net.parameters(), 0.05), DataLoader(rows(20, node, scale), 10),
                  DataLoader(rows(50, 9 + node, scale), 25), **options)


def one_round(member):
    return member.fit(member.get_parameters({}), {"round": 1})


class Student(lightning.LightningModule):
    def __init__(self):
        super().__init__()
        torch.manual_seed(0)
        self.layer, self.auroc = nn.Linear(4, 1), torchmetrics.AUROC("binary")
        self.teacher = nn.Sequential(nn.Dropout(0.5), nn.Linear(4, 1)).requires_grad_(False).eval()

    def training_step(self, batch, index):
        return nn.functional.mse_loss(self.layer(batch[0]), self.teacher(batch[0]))

    def validation_step(self, batch, index):
        self.auroc.update(self.layer(batch[0])[:, 0].sigmoid(), batch[1])
        self.log("val_loss", self.training_step(batch, index))
        self.log("auroc", self.auroc)
        self.log("positives", batch[1].sum().float(), reduce_fx="sum")

    def configure_optimizers(self):
        return torch.optim.SGD(self.layer.parameters(), 0.1)


def test_lightning_keeps_modes_and_computes_metrics_over_all_batches():
    data, test, module = DataLoader(rows(64, 0), 16), DataLoader(rows(80, 1), 4), Student()
    result = star().train(lambda node: Member.from_lightning(Student(), data, test), rounds=2)
    trainer = lightning.Trainer(max_epochs=2, accelerator="cpu", logger=False,
                                enable_checkpointing=False)
    trainer.fit(module, data)
    torch.testing.assert_close(result.state_dict(), module.state_dict())
    for name, wanted in trainer.validate(module, test)[0].items():
        shown = "auroc_mean" if name == "auroc" else name
        assert result.history[-1][shown] == pytest.approx(wanted, rel=1e-5)


def test_rows_are_counted_by_the_loader():
    net = nn.Conv2d(3, 1, 1)
    images = DataLoader([torch.rand(3, 8, 8)] * 10, 4, collate_fn=tuple)
    member = Member(net, torch.optim.SGD(net.parameters(), 0.1), images, images,
                    step=lambda net, batch: sum(net(one).square().mean() for one in batch))
    assert one_round(member)[1] == member.evaluate(member.get_parameters({}), {})[1] == 10


def bert(vocabulary=50):
    return transformers.DistilBertForSequenceClassification(transformers.DistilBertConfig(
        vocab_size=vocabulary, dim=32, n_layers=1, n_heads=2, hidden_dim=32))


def trainer_of(model, kind=transformers.Trainer, **options):
    arguments = transformers.TrainingArguments("unused", num_train_epochs=1, report_to="none",
                                               learning_rate=0.01, use_cpu=True)
    records = [{"input_ids": [1 + row] * 6, "labels": row % 2} for row in range(16)]
    return kind(model, arguments, train_dataset=records, **options)


@pytest.mark.parametrize("method, replacement", [
    ("_get_train_sampler", lambda *_: torch.utils.data.SubsetRandomSampler(range(8))),
    ("create_scheduler", lambda *_: None), ("training_step", lambda *_: None)])
def test_a_trainers_own_method_is_rejected(method, replacement):
    kind = type("Own", (transformers.Trainer,), {method: replacement})
    with pytest.raises(ValueError, match="starling.attach"):
        Member.from_trainer(trainer_of(bert(), kind))


def test_a_loss_function_gets_the_number_of_items():
    counts = []

    def loss(outputs, labels, num_items_in_batch):
        counts.append(int(num_items_in_batch))
        return outputs.logits.sum() / num_items_in_batch

    one_round(Member.from_trainer(trainer_of(bert(), compute_loss_func=loss)))
    assert counts == [8, 8]


def test_private_batches_of_padded_text_equal_single_rows():
    def tuned(**options):
        torch.manual_seed(0)
        model = peft.get_peft_model(transformers.LlamaForCausalLM(transformers.LlamaConfig(
            vocab_size=30, hidden_size=16, intermediate_size=8, num_hidden_layers=1,
            num_attention_heads=2)), peft.LoraConfig(init_lora_weights=False))
        trainer = trainer_of(model, data_collator=padded, **options)
        trainer.train_dataset = [{"input_ids": list(range(1, 3 + row % 7))} for row in range(40)]
        calls = []
        model.register_forward_pre_hook(lambda *_: calls.append(1))
        privacy = {"epsilon": 30, "sample_rate": 0.5, "clip": 0.05, "danger_seeded_noise": True}
        return star(1, privacy=privacy, strategy={"local_steps": 2}).train(
            [Member.from_trainer(trainer)], rounds=1).state_dict(), len(calls)

    def padded(records):
        ids = nn.utils.rnn.pad_sequence([torch.tensor(one["input_ids"]) for one in records], True)
        return {"input_ids": ids, "attention_mask": ids > 0, "labels": ids.where(ids > 0, -100)}

    own_loss = {"compute_loss": lambda self, model, inputs: model(**inputs).loss}
    (batched, few), (single, many) = tuned(), tuned(kind=type("Own", (transformers.Trainer,),
                                                              own_loss))
    torch.testing.assert_close(batched, single, atol=1e-5, rtol=0)
    assert 3 * few < many


def test_a_new_head_resumes_and_the_frameworks_load_the_results(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    bert(40_000).distilbert.save_pretrained("pretrained")
    seeds = iter(range(100))

    def member(node):
        torch.manual_seed(next(seeds))
        base = transformers.AutoModelForSequenceClassification.from_pretrained("pretrained")
        return Member.from_trainer(trainer_of(peft.get_peft_model(base, peft.LoraConfig(
            task_type="SEQ_CLS", target_modules=["q_lin"]))))

    swarm = star(checkpoint={"every": 1, "path": "saved"})
    first = swarm.train(member, rounds=1).state_dict()
    resumed = swarm.train(member, rounds=2, resume="saved").state_dict()
    assert all(first[name].equal(resumed[name]) for name in first if "original_module" in name)

    result = star().train(lambda node: Member.from_trainer(trainer_of(bert())), rounds=1,
                          report="run")
    loaded = transformers.AutoModelForSequenceClassification.from_pretrained("run")
    torch.testing.assert_close(loaded.state_dict(), result.state_dict())


def test_secure_sums_do_not_clip_running_statistics():
    plain, secure = (star(4, secure_aggregation={"enabled": enabled}).train(
        lambda node: normed(node, 100), rounds=1) for enabled in (False, True))
    assert plain.arrays()["1.running_var"].max() > 200
    torch.testing.assert_close(secure.state_dict(), plain.state_dict())


def test_the_best_round_has_its_own_personal_layers():
    result = star(3, rounds={"patience": 3, "min_delta": 9}, strategy={"personal": ["3."]}).train(
        normed, rounds=9)
    losses = [normed(node).evaluate(result.personal[node].state_dict(), {})[0] for node in range(3)]
    assert result.loss == result.history[0]["loss"] == pytest.approx(sum(losses) / 3)


def test_personal_layers_warn_of_batch_norm_that_a_name_misses():
    def member(node):
        net = nn.Sequential(nn.Linear(4, 2))
        for name in "bn1", "bn2", "downsample":
            net.add_module(name, nn.BatchNorm1d(2))
        return Member(net, torch.optim.SGD(net.parameters(), 0.1), DataLoader(rows(20, node), 10))

    with pytest.warns(UserWarning, match=r"\['downsample'\] are shared"):
        star(strategy={"personal": ["bn"]}).train(member, rounds=1)


@pytest.mark.parametrize("wrap", [checkpoint_wrapper, torch.compile])
def test_a_wrapped_layer_keeps_its_type_for_personal_layers(wrap):
    net = nn.Sequential(nn.BatchNorm1d(4), wrap(nn.Sequential(nn.Linear(4, 2), nn.BatchNorm1d(2))))
    types = ModuleState(net, None, False).layer_types()
    assert [classes[0] for name, classes in types.items() if name.endswith(".weight")] == [
        "BatchNorm1d", "Linear", "BatchNorm1d"]
    assert [classes[0] for name, classes in types.items() if name.endswith("running_var")] == [
        "BatchNorm1d"] * 2


def test_metrics_are_reported_by_site_and_arrays_are_summed():
    metrics = {"node": lambda *_: 1.0}

    class Counting(starling.NumPyClient):
        def get_parameters(self, config):
            return [torch.zeros(1).numpy()]

        def fit(self, parameters, config):
            return parameters, 1, {}

        def evaluate(self, parameters, config):
            return 0.0, 1, {"counts": torch.tensor([[config["node"], 2]])}

    assert star(3).train(lambda node: Counting(), rounds=1).figures["sums"]["counts"].tolist() == [
        [3, 6]]
    sites = star().train(lambda node: normed(node, metrics=metrics), rounds=1).figures
    assert [one["metrics"] for one in sites["site_figures"]] == [{"node": 1.0}] * 2


def test_an_optimizer_with_noise_gets_other_noise_in_each_run():
    class Noisy(torch.optim.SGD):
        noise_multiplier = 1.0

        def step(self):
            self.param_groups[0]["params"][0].data += torch.randn(8, 4)

    first, second = (star(seed=1).train(lambda node: normed(node, kind=Noisy), rounds=1)
                     for _ in range(2))
    assert abs(first.parameters[0] - second.parameters[0]).min() > 0


def test_quantization_aware_training_needs_one_batch_first():
    def member(node, batches=1):
        net = nn.Sequential(torch.ao.quantization.QuantStub(), nn.Linear(4, 2))
        net.qconfig = torch.ao.quantization.get_default_qat_qconfig()
        torch.ao.quantization.prepare_qat(net, inplace=True)
        for _ in range(batches):
            net(torch.randn(8, 4))
        return Member(net, torch.optim.SGD(net.parameters(), 0.1), DataLoader(rows(20, node), 10))

    assert star().train(member, rounds=2).figures["rounds"] == 2
    with pytest.raises(ValueError, match="run one batch through the module"):
        star().train(lambda node: member(node, 0), rounds=2)


def test_mypy_finds_a_misspelt_keyword(tmp_path):
    (tmp_path / "use.py").write_text(
        "import starling\nstarling.Swarm(nodes=3, rounds={'max': 2}).train(host='a', key='a.key')\n"
        "starling.Swarm(nodes='ten', topolgy={}).train(reprot='run')\n")
    said = subprocess.run([sys.executable, "-m", "mypy", "--follow-imports=silent", "use.py"],
                          cwd=tmp_path, capture_output=True, text=True).stdout
    assert "use.py:2" not in said
    assert all(word in said for word in ('"topolgy"', '"reprot"', '"nodes"')), said
