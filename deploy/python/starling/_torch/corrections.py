"""What FedProx and SCAFFOLD add to the gradients of one round."""
from __future__ import annotations

from typing import Any, Mapping

import torch

from starling._torch import shards


class Corrections:
    """They use no examples, so in private training they follow the noise."""

    def __init__(self, module: torch.nn.Module, optimizer: Any, config: Mapping[str, Any],
                 entries: Mapping[str, torch.Tensor] | None = None) -> None:
        """`entries`: by the names in `config`, where these are not the module's own."""
        own = list(module.parameters() if entries is None else dict.fromkeys(entries.values()))
        self._mu = float(config.get("proximal_mu", 0))
        given = config.get("gradient_correction", {})
        if (self._mu or given) and isinstance(optimizer, torch.optim.SparseAdam):
            raise ValueError(f"strategy.kind: {'scaffold' if given else 'fedprox'} does not work "
                             "with SparseAdam, because its term has a dense gradient: use Adam, "
                             "without sparse=True")
        optimized = {id(one) for group in optimizer.param_groups for one in group["params"]}
        self._anchors = [(one, one.detach().clone()) for one in own
                         if self._mu and one.requires_grad and id(one) in optimized]
        names = {id(one): name for name, one in (entries or module.state_dict(keep_vars=True)
                                                 ).items() if name in given} if given else {}
        self._variates = [
            (one, shards.sharded_like(torch.tensor(given[name]).to(one.device, one.dtype), one),
             torch.zeros_like(one, dtype=torch.float32), config["mean_gradient"][name])
            for one in own
            if (name := names.get(id(one))) and one.requires_grad and id(one) in optimized]
        self._steps = 0

    def penalty(self) -> Any:
        """Returns the term of the loss whose gradient `apply` adds."""
        return (sum(self._mu / 2 * (one.detach() - anchor).square().sum()
                    for one, anchor in self._anchors)
                + sum((one.detach() * term).sum() for one, term, _, _ in self._variates))

    def apply(self) -> None:
        self._steps += 1
        for parameter, term, total, _ in self._variates:
            if parameter.grad is not None:
                total += parameter.grad
            _add(parameter, term)
        for parameter, anchor in self._anchors:
            _add(parameter, self._mu * (parameter.detach() - anchor))

    def finish(self) -> None:
        """Writes the mean of the uncorrected gradients into the config's arrays."""
        for _, _, total, mean in self._variates:
            mean[...] = shards.whole(total).cpu().numpy() / max(1, self._steps)


def _add(parameter: torch.Tensor, term: torch.Tensor) -> None:
    parameter.grad = term.clone() if parameter.grad is None else term + parameter.grad
