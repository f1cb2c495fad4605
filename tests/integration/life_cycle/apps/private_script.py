"""A script with row privacy, which needs PyTorch."""
import line
import starling
import torch

place = starling.this_node()
train, test = line.read(place.data_path or line.table_of(place.number))
torch.manual_seed(0)
model = torch.nn.Linear(line.COLUMNS, 1)
optimizer = torch.optim.SGD(model.parameters(), line.RATE)
arrays = {name: tensor.numpy() for name, tensor in model.state_dict().items()}
node = starling.attach(
    model, optimizer,
    evaluate=lambda: {"examples": line.TEST_ROWS, "loss": line.loss(arrays, test)})
rows = torch.utils.data.TensorDataset(*map(torch.from_numpy, train))
private, optimizer, batches = node.make_private(
    module=model, optimizer=optimizer, data_loader=torch.utils.data.DataLoader(rows, 16))
for one in node.rounds():
    line.work()
    for inputs, targets in batches:
        optimizer.zero_grad()
        torch.nn.functional.mse_loss(private(inputs), targets).backward()
        optimizer.step()
    one.submit(examples=len(rows))
