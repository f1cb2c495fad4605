"""A text that a decoder of a fixed length continues, one token for each pass through it."""
from __future__ import annotations

from typing import Any

import torch


class GrowingText:
    def __init__(self, tokenizer: Any, prompt: str, length: int, end_tokens: Any) -> None:
        self._tokenizer, self._prompt, self._length = tokenizer, prompt, length
        self._first: list[int] = list(tokenizer(prompt)["input_ids"])
        if not self._first:
            raise ValueError("split.prompt: the tokenizer finds no token in it")
        self._ends = {tokenizer.eos_token_id,
                      *(end_tokens if isinstance(end_tokens, list) else [end_tokens])}
        self.begin(0, 0, 0)

    def begin(self, tokens: int, temperature: float, seed: int) -> None:
        self._tokens, self._left, self._temperature = list(self._first), tokens, temperature
        self._random = torch.Generator().manual_seed(seed)

    def row(self) -> torch.Tensor:
        """Its last tokens as a batch of one, padded on the right."""
        last = self._tokens[-self._length:]
        return torch.tensor([last + [0] * (self._length - len(last))])

    def extend(self, logits: torch.Tensor) -> bool:
        """Takes those of `row`. Returns whether it needs another token."""
        scores = logits[0, min(len(self._tokens), self._length) - 1].double()
        token = int(scores.argmax() if self._temperature == 0 else torch.multinomial(
            (scores / self._temperature).softmax(0), 1, generator=self._random))
        if token in self._ends:
            return False
        self._tokens.append(token)
        self._left -= 1
        return self._left > 0

    def text(self) -> str:
        """Decoded together with the prompt, because a token's space may depend on its place."""
        before, after = (self._tokenizer.decode(one, skip_special_tokens=True)
                         for one in (self._first, self._tokens))
        return self._prompt + after[len(before):] if after.startswith(before) else str(after)
