"""Lightning modules and Hugging Face Trainers train as their own loops do."""
import lightning
import peft
import pytest
import torch
import transformers
from hugging_face_member_test import counting, gpt, member, with_lora
from members import mesh
from starling.pytorch import Member
from torch import nn
from torch_members import batches


class Classifier(lightning.LightningModule):
    def __init__(self):
        super().__init__()
        torch.manual_seed(0)
        self.layer = nn.Linear(4, 2)

    def training_step(self, batch, batch_idx):
        weight = 1 + batch_idx + self.current_epoch + self.global_step
        return nn.functional.cross_entropy(self.layer(batch[0]), batch[1]) * weight

    def validation_step(self, batch):
        self.log_dict({"val_loss": self.training_step(batch, 0), "seven": 7})

    def configure_optimizers(self):
        optimizer = torch.optim.Adam(self.parameters(), lr=0.2)
        return [optimizer], [{"scheduler": torch.optim.lr_scheduler.ExponentialLR(optimizer, 0.9),
                              "interval": "step"}]


def test_a_lightning_module():
    result = mesh(1).train(Member.from_lightning(Classifier(), batches(0), batches(1)), rounds=3)
    net = Classifier()
    lightning.Trainer(max_epochs=3, barebones=True, accelerator="cpu").fit(
        net, torch.utils.data.DataLoader(batches(0), None))
    torch.testing.assert_close(result.state_dict(), dict(net.state_dict()))
    assert result.accuracy > 0.9 and result.history[-1]["seven"] == 7
    private = mesh(1, privacy={"epsilon": 3}).train(
        Member.from_lightning(Classifier(), batches(0)), rounds=1)
    assert private.figures["privacy"]["steps"] == 10
    with pytest.warns(UserWarning, match="on_train_start"):
        Member.from_lightning(type("Hooked", (Classifier,), {"on_train_start": print})(), [])


def trainer(folder, **arguments):
    torch.manual_seed(0)
    model = transformers.LlamaForCausalLM(transformers.LlamaConfig(
        vocab_size=8, hidden_size=16, intermediate_size=16, num_hidden_layers=1,
        num_attention_heads=2))
    rows = [{"input_ids": tokens, "labels": tokens, "text": "unused"}
            for tokens in counting()["input_ids"]]
    return transformers.Trainer(model, transformers.TrainingArguments(
        folder, report_to="none", save_strategy="no", use_cpu=True, learning_rate=0.01,
        weight_decay=0.1, max_grad_norm=0.1, per_device_train_batch_size=3, adam_epsilon=1e-3,
        gradient_accumulation_steps=3, **arguments), train_dataset=rows, eval_dataset=rows)


def test_a_round_is_one_call_of_the_trainer(tmp_path):
    result = mesh(1).train(Member.from_trainer(trainer(tmp_path)), rounds=2)
    first, second = trainer(tmp_path), trainer(tmp_path)
    first.train()
    second.model.load_state_dict(first.model.state_dict())
    second.train()
    torch.testing.assert_close(result.state_dict(), dict(second.model.state_dict()))
    private = mesh(1, privacy={"epsilon": 3, "sample_rate": 0.5}).train(
        Member.from_trainer(trainer(tmp_path, num_train_epochs=1)), rounds=1)
    assert private.figures["privacy"]["steps"] == 10
    with pytest.raises(ValueError, match="fraction of an epoch"):
        Member.from_trainer(trainer(tmp_path, num_train_epochs=0.5))
    short = Member.from_trainer(trainer(tmp_path, max_steps=5))
    assert short.fit(short.get_parameters({}), {})[1] == 5 * 9


def test_peft_loads_a_report_of_adapters(tmp_path):
    torch.manual_seed(0)
    result = mesh(2).train(lambda node: member(with_lora(), counting()), rounds=2, report=tmp_path,
                           adapters_only=True)
    torch.manual_seed(0)
    loaded = peft.PeftModel.from_pretrained(gpt(), tmp_path).eval()
    assert loaded(**counting()).loss.item() == pytest.approx(result.loss, rel=1e-5)
    assert all(b"wte" not in one.read_bytes() for one in tmp_path.glob("*.safetensors"))
    with pytest.raises(ValueError, match="PEFT model"):
        mesh(1).train(member(gpt(), counting()), report=tmp_path, adapters_only=True)
