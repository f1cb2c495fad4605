"""An app in the shape of a PyTorch quick start, on generated pictures."""
