"""The network, the data and the loops."""
import torch
from torch import nn
from torch.utils.data import DataLoader, TensorDataset


class Net(nn.Module):
    def __init__(self):
        super().__init__()
        self.conv = nn.Conv2d(1, 4, 3, bias=False)
        self.norm = nn.BatchNorm2d(4)  # has an int64 buffer
        self.out = nn.Linear(4 * 6 * 6, 4)

    def forward(self, pictures):
        return self.out(torch.tanh(self.norm(self.conv(pictures))).flatten(1))


def load_data(partition, batch_size):
    """Partitions differ in size, so that weights matter. A class is a bright row."""
    generator = torch.Generator().manual_seed(partition)
    count = 64 + 16 * partition
    labels = torch.randint(4, (count,), generator=generator)
    pictures = torch.randn(count, 1, 8, 8, generator=generator)
    pictures[torch.arange(count), 0, 2 * labels] += 2
    return (DataLoader(TensorDataset(pictures[16:], labels[16:]), batch_size, shuffle=True),
            DataLoader(TensorDataset(pictures[:16], labels[:16]), batch_size))


def train(net, loader, epochs, learning_rate):
    optimizer = torch.optim.SGD(net.parameters(), lr=learning_rate, momentum=0.9)
    net.train()
    total = 0.0
    for _ in range(epochs):
        for pictures, labels in loader:
            optimizer.zero_grad()
            loss = nn.functional.cross_entropy(net(pictures), labels)
            loss.backward()
            optimizer.step()
            total += loss.item()
    return total / (epochs * len(loader))


@torch.no_grad()
def measure(net, loader):
    net.eval()
    pictures, labels = loader.dataset.tensors
    outputs = net(pictures)
    return (nn.functional.cross_entropy(outputs, labels).item(),
            (outputs.argmax(1) == labels).float().mean().item())
