"""A plain PyTorch script. Run it with: starling run swarm.yaml --script plain_loop.py"""
import starling
import torch
from starling.pytorch import loader

train, test = starling.load_data("digits", samples=6000, side=14)
model = torch.nn.Sequential(torch.nn.Flatten(), torch.nn.Linear(196, 64), torch.nn.ReLU(),
                            torch.nn.Linear(64, 10))
optimizer = torch.optim.Adam(model.parameters(), 0.01)


def evaluate() -> dict[str, object]:
    inputs, labels = (torch.from_numpy(one[node.index::node.count]) for one in test)
    scores = model(inputs)
    confusion = torch.bincount(10 * labels + scores.argmax(1), minlength=100).reshape(10, 10)
    return {"examples": len(labels), "loss": torch.nn.functional.cross_entropy(scores, labels),
            "accuracy": confusion.trace() / len(labels), "confusion": confusion}


node = starling.attach(model, optimizer, evaluate=evaluate)
data = loader(train, node.index, of=node.count)
for round in node.rounds(alone=5):
    examples = 0
    for x, y in data:
        optimizer.zero_grad()
        loss = torch.nn.functional.cross_entropy(model(x), y)
        loss.backward()  # type: ignore[no-untyped-call]
        optimizer.step()
        examples += len(y)
    round.submit(examples=examples, loss=loss)
print(f"node {node.number}: the final model has the loss {evaluate()['loss']:.3f} here")
