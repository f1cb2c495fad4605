"""The files that PEFT or Transformers need beside a model's tensors, made without the module."""
from __future__ import annotations

import dataclasses
from typing import Any, Mapping

from starling._members import tensor_file
from starling._members.tensors import Tensor


@dataclasses.dataclass(frozen=True)
class LibraryFiles:
    """It travels with the start, for hosts without a member and for scripts that were stopped."""

    config: str = ""  # the text of config.json
    adapter_config: str = ""
    # The model's name for each tensor of PEFT's file. Empty if only the module can compute them.
    adapter_names: Mapping[str, str] = dataclasses.field(default_factory=dict)

    @classmethod
    def of_notes(cls, notes: Mapping[str, Any]) -> LibraryFiles:
        names = notes.get("adapter_names", {})
        return cls(str(notes.get("config", "")), str(notes.get("adapter_config", "")),
                   {saved: str(own) for saved, own in names.items()})

    def config_files(self) -> dict[str, bytes]:
        return {"config.json": self.config.encode()} if self.config else {}

    def renamed(self, model: Mapping[str, Tensor]) -> dict[str, Tensor]:
        """The tensors of PEFT's file; none unless `model` has all of them."""
        is_complete = all(own in model for own in self.adapter_names.values())
        return {saved: model[own] for saved, own in self.adapter_names.items() if is_complete}

    def adapter_files(self, adapter: Mapping[str, Tensor], metadata: Mapping[str, str]
                      ) -> dict[str, bytes]:
        return {"adapter_config.json": self.adapter_config.encode(),
                "adapter_model.safetensors": b"".join(tensor_file.pieces(adapter, metadata))}
