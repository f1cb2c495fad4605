"""The parts of `starling.pytorch`. Nothing here is public."""
