"""The saved model of Python members, and start_from."""
import json
import os
import random
import subprocess

import numpy as np
import pytest
import starling
from members import Counter, client_with, mesh
from starling._members import start, tensor_file, tensor_format
from starling._members.tensors import to_tensor

START = {"b": np.zeros(2, np.float32), "wéight": np.zeros((1, 2), np.float32),
         "steps": np.array([2 ** 40 + 1]), "flag": np.array(True)}
Named = client_with(get_parameters=lambda *_: START, fit=lambda _, parameters, config: (
    {**parameters, "b": parameters["b"] + 1}, 1, {}))


def foreign_file(path, **arrays):
    path.write_bytes(tensor_format.encode({k: to_tensor(v) for k, v in arrays.items()}, {}))
    return path


def test_a_run_goes_on_from_a_folder_or_a_file(tmp_path):
    mesh().train(Counter, rounds=3, report=tmp_path)
    for path in tmp_path, str(tmp_path / "model.safetensors"):
        assert mesh().train(Counter, rounds=1, start_from=path).parameters[0] == pytest.approx([4])
    again = mesh().train(Counter, rounds=2, start_from=tmp_path, report=tmp_path)
    assert tensor_file.read(tmp_path).tensors["0"].array == again.parameters[0] == pytest.approx(5)
    assert not [one.name for one in tmp_path.iterdir() if "part" in one.name]


def test_the_safetensors_package_reads_the_model_and_may_reorder_it(tmp_path):
    safetensors = pytest.importorskip("safetensors")
    files = pytest.importorskip("safetensors.numpy")
    result = mesh().train(Named, rounds=2, report=tmp_path)
    path = tmp_path / "model.safetensors"
    arrays = files.load_file(path)
    for name, array in result.arrays().items():
        assert arrays[name].dtype == START[name].dtype and np.array_equal(arrays[name], array)
    with safetensors.safe_open(path, "np") as file:
        metadata = file.metadata()
    for kept in metadata, None:
        files.save_file(arrays, tmp_path / "copy", kept)
        again = mesh().train(Named, rounds=1, start_from=tmp_path / "copy")
        assert again.arrays()["b"] == pytest.approx([3, 3])


def test_the_program_accepts_the_hashes_and_the_folder_agrees_with_the_model(tmp_path):
    mesh().train(Named, rounds=2, report=tmp_path)
    saved = tensor_file.read(tmp_path)
    assert saved.metadata["model_hash"] in (tmp_path / "run.json").read_text()
    assert list(saved.tensors) == list(START) and not saved.warnings
    assert starling.verify(tmp_path).intact
    subprocess.run([os.environ["STARLING_PROGRAM"], "report", tmp_path], check=True)
    assert starling.verify(tmp_path).intact


def test_the_hashes_of_the_programs_own_models_are_checked_too(tmp_path):
    starling.Swarm(nodes=2, model={"kind": "softmax"}, data={"samples": 50, "side": 8}).train(
        rounds=1, report=tmp_path)
    saved = tensor_file.read(tmp_path)
    assert saved.ordered and not saved.warnings and "content_hash" in saved.metadata


def test_the_flat_file_of_earlier_releases_is_split(tmp_path):
    flat = foreign_file(tmp_path / "flat", parameters=np.float32([1, 2, 3, 4, 6.9999995, 1]))
    arrays = mesh().train(Named, rounds=1, start_from=flat).arrays()
    assert arrays["b"] == pytest.approx([2, 3])
    assert [arrays[name].tolist() for name in list(START)[1:]] == [[[3, 4]], [7], True]


@pytest.mark.parametrize("client, arrays, message", [
    (Named, {"parameters": np.zeros(5)}, "has 5 parameters, but the model has 6"),
    (Named, {"b": np.zeros(2), "c": np.zeros(1)}, r"missing \['wéight'.*unexpected \['c'\]"),
    (Named, {**START, "b": np.zeros(3)}, r"'b' has the shape \(3,\), but the model's is \(2,\)"),
    (Named, {**START, "b": np.array([np.nan, 0])}, "'b' holds numbers that are not finite"),
    (Counter, {"w": np.zeros(1)}, "names but no order"),
    (Counter, {"0": np.zeros(1), "1": np.zeros(1)}, "has 2 arrays, but the model has 1")])
def test_a_model_that_does_not_fit_is_rejected(tmp_path, client, arrays, message):
    with pytest.raises(ValueError, match=f"start_from: .*other.*{message}"):
        mesh().train(client, start_from=foreign_file(tmp_path / "other", **arrays))


def test_what_is_no_model_is_rejected(tmp_path):
    (tmp_path / "model.pt").write_bytes(b"PK\x03\x04" + bytes(60))
    os.mkfifo(tmp_path / "pipe")
    for name, message in [("none", "none: cannot be read: No such file"), ("pipe", "regular file"),
                          ("", "model.safetensors: cannot be read"), ("model.pt", "torch.save")]:
        with pytest.raises(ValueError, match=f"start_from: .*{message}"):
            mesh().train(Counter, start_from=tmp_path / name)


def test_no_cut_or_changed_byte_alters_a_model_unnoticed(tmp_path):
    path = tmp_path / "model"
    tensor_file.write(path, {name: to_tensor(one) for name, one in START.items()}, {})
    whole = path.read_bytes()
    for at in [*range(0, len(whole), 5), *range(len(whole) - 25, len(whole))]:
        for damaged in whole[:at], whole[:at] + bytes([whole[at] ^ 1]) + whole[at + 1:]:
            path.write_bytes(damaged)
            try:
                found = tensor_file.read(path).tensors
            except ValueError:
                continue
            assert all(np.array_equal(found[name].array, one) for name, one in START.items())


def header(text, body=b""):
    text = (text if isinstance(text, str) else json.dumps(text)).encode()
    return len(text).to_bytes(8, "little") + text + body


def entry(dtype="F32", shape=(1,), offsets=(0, 4)):
    return {"dtype": dtype, "shape": shape, "data_offsets": offsets}


@pytest.mark.parametrize("data, message", [
    (b"", "not a safetensors file"), (b"\xff" * 16, "at most 100 MB"), (header([]), "object"),
    (header("[" * 100_000), "not valid JSON"), (header('{"a":1,"a":1}'), "repeated"),
    (header({"__metadata__": {"a": 1}}), "strings"), (header({"a": 1}), "must be present"),
    (header({"a": entry("F8_E5M2")}), "accepted: F64"),
    (header({"a": entry(shape=[2 ** 62, 2 ** 62])}, bytes(4)), "disagree"),
    (header({"a": entry(shape=[0, 2 ** 62, 2 ** 62], offsets=[0, 0])}), "tensor 'a'"),
    (header({"a": entry(shape=[-1])}, bytes(4)), "sizes"),
    (header({"a": entry(shape=[1] * 33)}, bytes(4)), "at most 32"),
    (header({"a": entry()}, bytes(3)), "outside"), (header({"a": entry()}, bytes(5)), "gap"),
    (header({"a": entry(), "b": entry()}, bytes(4)), "overlap")], ids=lambda one: str(one)[:20])
def test_a_malformed_file_is_a_value_error(data, message):
    with pytest.raises(ValueError, match=message):
        tensor_format.decode(data)


def test_any_bytes_from_a_host_give_a_start_or_a_value_error():
    tensors = {name: to_tensor(one) for name, one in START.items()}
    whole, draw = start.to_payload(start.Start(tensors, True), None), random.Random(1)
    assert list(start.from_payload(whole).shared) == list(START)
    for _ in range(500):
        damaged = bytearray(whole)
        damaged[draw.randrange(len(whole))] = draw.choice(b'\0\xff"[]{}019-,:\\')
        try:
            start.from_payload(bytes(damaged))
        except ValueError as error:
            assert "first host" in str(error)
