"""A script that trains arrays."""
import line
import starling

place = starling.this_node()
train, test = line.read(place.data_path or line.table_of(place.number))
model = line.zeros()
node = starling.attach(
    model, evaluate=lambda: {"examples": line.TEST_ROWS, "loss": line.loss(model, test)})
for one in node.rounds():
    model.update(line.trained(model, train))
    one.submit(examples=len(train[0]))
