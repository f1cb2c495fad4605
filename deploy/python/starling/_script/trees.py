"""Arrays in nested dicts, lists and tuples, or in any other of JAX's trees."""
from __future__ import annotations

import sys
from typing import Any, Callable, Iterator, Mapping, MutableMapping

import numpy as np

from starling._members.tensors import to_tensor
from starling.client import Array


def _children(tree: Any) -> dict[Any, Any] | None:
    """None for a leaf."""
    if isinstance(tree, (Mapping, list, tuple)):
        return dict(tree.items() if isinstance(tree, Mapping) else enumerate(tree))
    jax = sys.modules.get("jax")
    if not jax or tree is None or hasattr(tree, "__array__") or jax.tree_util.all_leaves([tree]):
        return None
    found, _ = jax.tree_util.tree_flatten_with_path(tree, lambda one: one is not tree)
    return {jax.tree_util.keystr(path).strip(".[]'"): one for path, one in found}


def _with_children(tree: Any, children: Mapping[Any, Any]) -> Any:
    """Changes the container itself where that is possible."""
    if isinstance(tree, MutableMapping):
        tree.update(children)
    elif isinstance(tree, list):
        tree[:] = children.values()
    elif isinstance(tree, tuple):
        return getattr(tree, "_make", tuple)(children.values())
    elif isinstance(tree, Mapping):
        kind: Any = type(tree)
        return kind(children)
    else:
        trees = sys.modules["jax"].tree_util
        return trees.tree_structure(tree, lambda one: one is not tree).unflatten(children.values())
    return tree


def _is_one_array(tree: Any) -> bool:
    """A list that NumPy can stack travels as one."""
    try:
        return isinstance(tree, (list, tuple)) and to_tensor(tree).array.dtype.kind != "O"
    except (TypeError, ValueError):
        return False


def leaves(tree: Any, path: str = "") -> Iterator[tuple[str, Any]]:
    """By their paths, such as "dense.kernel". `tree` is a container."""
    for key, child in (_children(tree) or {}).items():
        if _children(child) is not None and not _is_one_array(child):
            yield from leaves(child, f"{path}{key}.")
        elif child is not None:
            yield f"{path}{key}", child


def with_leaves(tree: Any, value_at: Callable[[str], Array], path: str = "") -> Any:
    """Returns the tree with other values. What can be changed in place is."""
    children = _children(tree) or {}
    for key, child in children.items():
        if _children(child) is not None and not _is_one_array(child):
            children[key] = with_leaves(child, value_at, f"{path}{key}.")
        elif child is not None:
            children[key] = _leaf_with(child, value_at(f"{path}{key}"))
    return _with_children(tree, children)


def _leaf_with(own: Any, new: Any) -> Any:
    if isinstance(own, (list, tuple)) and all(hasattr(one, "shape") for one in own):
        return _with_children(own, dict(enumerate(map(_leaf_with, own, new))))
    if isinstance(own, np.ndarray) and own.flags.writeable and (own.dtype, own.shape) == (
            new.dtype, new.shape):
        own[...] = new
    elif hasattr(own, "detach"):
        own.detach().copy_(own.new_tensor(new))
    elif hasattr(own, "assign"):
        own.assign(new)
    else:
        return own.__array_namespace__().asarray(new) if hasattr(own, "at") else new
    return own


def as_plain(tree: Any) -> Any:
    """Returns what `state_tree` can store."""
    children = _children(tree)
    if children is None:
        is_foreign = hasattr(tree, "at") and hasattr(tree, "__array_namespace__")
        return np.asarray(tree) if is_foreign else tree
    plain = {key: as_plain(one) for key, one in children.items()}
    if isinstance(tree, (list, tuple)):
        return list(plain.values()) if isinstance(tree, list) else tuple(plain.values())
    return plain


def from_plain(own: Any, saved: Any) -> Any:
    """Undoes `as_plain`, with the kinds of containers and arrays that `own` has."""
    children, stored = _children(own), _children(saved)
    if children is None or stored is None or isinstance(own, (list, tuple)) != isinstance(
            saved, (list, tuple)):
        is_same_kind = isinstance(saved, np.ndarray) and hasattr(own, "__array__")
        return _leaf_with(own, saved) if is_same_kind else saved
    return _with_children(own, {key: from_plain(children.get(key), one)
                                for key, one in stored.items()})
