program: {file: model.onnx}
data: {kind: csv, path: sites}
checkpoint: {every: 1, path: state}
