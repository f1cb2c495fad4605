"""Hugging Face's models as members, without a step function."""
import peft
import pytest
import torch
import transformers
from members import mesh
from safetensors.torch import load_file
from starling.pytorch import Member


def gpt():
    return transformers.GPT2LMHeadModel(transformers.GPT2Config(
        vocab_size=8, n_positions=8, n_embd=16, n_layer=1, n_head=2, bos_token_id=0,
        eos_token_id=0))


def with_lora():
    return peft.get_peft_model(gpt(), peft.LoraConfig(task_type="CAUSAL_LM", fan_in_fan_out=True))


def counting():
    tokens = (torch.arange(8)[:, None] + torch.arange(8)) % 8
    labels = tokens.clone()
    labels[:, -2:] = -100
    return transformers.BatchEncoding(
        {"input_ids": tokens, "attention_mask": torch.ones_like(tokens), "labels": labels})


def member(net, batch):
    return Member(net, torch.optim.Adam(net.parameters(), lr=0.01), [batch] * 4, [batch])


@pytest.mark.parametrize("make", [gpt, with_lora])
def test_a_language_model_reports_the_accuracy_of_the_next_token(tmp_path, make):
    torch.manual_seed(0)
    batch = counting()
    result = mesh(2).train(lambda node: member(make(), batch), rounds=4, threads=1, report=tmp_path)
    net = make().eval()
    net.load_state_dict(load_file(tmp_path / "model.safetensors"))
    outputs = net(**batch)
    right = outputs.logits[:, :5].argmax(-1) == batch["labels"][:, 1:6]
    assert result.accuracy == pytest.approx(right.float().mean().item()) and result.accuracy > 0
    assert result.loss == pytest.approx(outputs.loss.item(), rel=1e-5)
    assert result.loss < result.history[0]["loss"]


def test_a_sequence_classifier_takes_a_column_named_label():
    torch.manual_seed(0)
    config = transformers.BertConfig(vocab_size=8, hidden_size=16, num_hidden_layers=1,
                                     num_attention_heads=2, intermediate_size=16)
    tokens = counting()["input_ids"]
    batch = {"input_ids": tokens, "label": tokens[:, 0] % 2, "text": ["a"] * 8}
    result = mesh(2).train(lambda node: member(transformers.BertForSequenceClassification(config),
                                               batch), rounds=8, threads=1)
    assert result.accuracy == 1
