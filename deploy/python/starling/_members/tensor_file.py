"""Model files with the hashes of docs/reference/model-file.md."""
from __future__ import annotations

import hashlib
import json
import os
import pathlib
import secrets
from typing import BinaryIO, Iterable, Mapping, NamedTuple

from starling import _native
from starling._members import tensor_format
from starling._members.tensors import Tensor

MODEL_NAME = "model.safetensors"
_HASHES = ("content_hash", "typed_hash", "metadata_hash")
_NOT_IN_METADATA_HASH = ("content_hash", "metadata_hash", "model_hash", "format")
_VERSION = "2"


class TensorFile(NamedTuple):
    """What a file holds. `ordered` says whether it recorded the order of its tensors."""

    tensors: dict[str, Tensor]
    metadata: dict[str, str]
    warnings: list[str]
    ordered: bool


def hash_of_tensors(tensors: Mapping[str, Tensor]) -> str:
    """Hashes a line `"NAME" F32 [3,2]` for each tensor, then the bytes of each."""
    digest = hashlib.blake2b(digest_size=32)
    for name, (array, dtype) in tensors.items():
        shape = json.dumps(array.shape, separators=(",", ":"))
        code = tensor_format.CODES.get(dtype, dtype)
        digest.update(_utf8(f"{json.dumps(name, ensure_ascii=False)} {code} {shape}\n"))
    for tensor in tensors.values():
        digest.update(tensor_format.raw_bytes(tensor))
    return digest.hexdigest()


def write(path: pathlib.Path, tensors: Mapping[str, Tensor], metadata: Mapping[str, str]) -> None:
    """Writes the file with its hashes. An earlier file stays whole until the new one is."""
    _replace(path, pieces(tensors, metadata))


def pieces(tensors: Mapping[str, Tensor], metadata: Mapping[str, str]
           ) -> Iterable[bytes | memoryview]:
    """Returns the bytes of the file, with its hashes."""
    singles, others = _by_hash(tensors)
    notes = {**metadata, "metadata_version": _VERSION, "content_hash": hash_of_tensors(singles),
             "tensor_order": json.dumps(list(tensors), separators=(",", ":"))}
    if others:
        notes["typed_hash"] = hash_of_tensors(others)
    notes["metadata_hash"] = _hash_of_metadata(notes)
    return tensor_format.pieces(tensors, notes)


def read(path: str | os.PathLike[str]) -> TensorFile:
    """Reads a safetensors file, or the model of a folder or a checkpoint, and checks its hashes.

    Raises ValueError, with the path, if the file is missing, unreadable or damaged.
    """
    file = pathlib.Path(path).expanduser()
    if os.path.isdir(file) and not os.path.exists(file / MODEL_NAME):
        for pattern in "model-0*.safetensors", "part-*.safetensors":
            if parts := sorted(file.glob(pattern)):
                return _joined(file, [_read_file(one) for one in parts])
    return _joined(file, [_read_file(file)])


def read_parts(folder: str) -> dict[str, Tensor]:
    """Reads the parts of a split model that a run's folder has; on a host, only its own."""
    files = sorted(pathlib.Path(folder).glob("part-*.safetensors"))
    return {name: one for file in files for name, one in _read_file(file).tensors.items()}


def _joined(path: pathlib.Path, files: list[TensorFile]) -> TensorFile:
    """Joins the shards of a large model, or the parts of a split one."""
    if len(files) == 1 and "part_of" not in files[0].metadata:
        return files[0]
    by_number = {one.metadata.get("part"): one for one in files}
    wholes = {(one.metadata.get("part_of"), one.metadata.get("parts")) for one in files}
    numbers = [str(number) for number in range(len(files))]
    if [count for _, count in wholes] != [str(len(files))] or set(by_number) != set(numbers):
        raise ValueError(f"{path}: these are not all the parts of one model that Starling has "
                         "saved; name a folder with all of them, or join the hosts' run "
                         "directories with `starling export`")
    return TensorFile({name: one for n in numbers for name, one in by_number[n].tensors.items()},
                      by_number["0"].metadata, [text for one in files for text in one.warnings],
                      False)


def _read_file(file: pathlib.Path) -> TensorFile:
    try:
        lacks_agreement = (file / "no_agreed_model.txt").exists()
        if (file / "prefer_swarm_model.txt").exists():  # a folder of release 0.5.0
            file /= "swarm_model.safetensors"
        if file.is_dir():
            file /= next((one for one in (MODEL_NAME, "adapter_model.safetensors")
                          if (file / one).exists()), MODEL_NAME)
        tensors, metadata = tensor_format.decode(_read_bytes(file))
        ordered = _in_recorded_order(tensors, metadata)
        warnings = _check_hashes(ordered or tensors, metadata)
        if lacks_agreement:
            warnings.append("is only this host's own model, because the hosts have agreed on none; "
                            "continue the run, or use a copy of one host's folder everywhere")
    except OSError as error:
        raise ValueError(f"{file}: cannot be read: {error.strerror}") from error
    except ValueError as error:
        raise ValueError(f"{file}: {error}") from None
    return TensorFile(ordered or tensors, metadata, [f"{file}: {text}" for text in warnings],
                      ordered is not None)


def _read_bytes(file: pathlib.Path) -> bytes:
    if (embedded := _native.read_from_checkpoint(os.fspath(file))) is not None:
        return embedded
    size = file.stat().st_size
    if not file.is_file():
        raise ValueError("it is not a regular file")
    if size > os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE"):
        raise ValueError("it is larger than this machine's memory")
    data = file.read_bytes()
    if data.startswith((b"starling sealed file ", b"starling passphrase ")):
        flag = "--key" if data.startswith(b"starling sealed") else "--passphrase"
        raise ValueError(f"it is encrypted: run `starling decrypt {file} {flag} FILE -o OUT`, "
                         "and name OUT instead")
    if data[8:9] != b"{" and data.startswith((b"PK\x03\x04", b"\x80", b"\x93NUMPY")):
        raise ValueError("it is a file of torch.save, pickle or NumPy (accepted: safetensors); "
                         "load it yourself and pass the result as initial_parameters")
    return data


def create_private(path: pathlib.Path) -> BinaryIO:
    """Opens a new file that only its owner may read."""
    return open(path, "xb", opener=lambda name, flags: os.open(name, flags, 0o600))


def _replace(path: pathlib.Path, pieces: Iterable[bytes | memoryview]) -> None:
    pending = path.with_name(f".{path.name}.{secrets.token_hex(4)}.part")
    try:
        with create_private(pending) as file:
            file.writelines(pieces)
            file.flush()
            os.fsync(file.fileno())
        os.replace(pending, path)
    finally:
        pending.unlink(missing_ok=True)


def _utf8(text: str) -> bytes:
    return text.encode(errors="surrogatepass")


def _by_hash(tensors: Mapping[str, Tensor]) -> tuple[dict[str, Tensor], dict[str, Tensor]]:
    """Returns the tensors that content_hash covers, and those that typed_hash covers."""
    return ({name: one for name, one in tensors.items() if one.dtype == "float32"},
            {name: one for name, one in tensors.items() if one.dtype != "float32"})


def _hash_of_metadata(metadata: Mapping[str, str]) -> str:
    digest = hashlib.blake2b(digest_size=32)
    for key in sorted(metadata.keys() - _NOT_IN_METADATA_HASH):
        for text in _utf8(key), _utf8(metadata[key]):
            digest.update(len(text).to_bytes(8, "little") + text)
    return digest.hexdigest()


def _in_recorded_order(tensors: Mapping[str, Tensor], metadata: Mapping[str, str]
                       ) -> dict[str, Tensor] | None:
    order = tensor_format.parse_json(metadata.get("tensor_order", "null"), "tensor_order")
    if not isinstance(order, list) or sorted(map(str, order)) != sorted(tensors):
        return None
    return {str(name): tensors[str(name)] for name in order}


def _check_hashes(tensors: Mapping[str, Tensor], metadata: Mapping[str, str]) -> list[str]:
    """Returns warnings. Files of other programs have no hashes, and get none."""
    if metadata.get("metadata_version", _VERSION) != _VERSION:
        raise ValueError(f"its metadata_version is not {_VERSION}: it is damaged, or needs a "
                         "newer Starling")
    singles, others = _by_hash(tensors)
    converted = "typed_hash" not in metadata and any(one.is_float for one in others.values())
    found = {"metadata_hash": _hash_of_metadata(metadata)}
    if "content_hash" in metadata and not converted:
        found["content_hash"] = hash_of_tensors(singles)
    if "typed_hash" in metadata:
        found["typed_hash"] = hash_of_tensors(others)
    for key, value in found.items():
        if metadata.get(key, value) != value:
            remove = ", ".join(one for one in _HASHES if one in metadata)
            raise ValueError(f"the file is damaged or was edited: it does not match its {key}. "
                             f"Copy it again; if the edit is intended, remove {remove} from its "
                             "metadata")
    if "content_hash" in metadata and converted:
        return ["its tensors were converted, so they cannot be checked against its content_hash"]
    if "metadata_version" in metadata:
        return [f"it has no {key}, so damage could go unnoticed"
                for key in ("content_hash", "metadata_hash") if key not in metadata]
    return []
