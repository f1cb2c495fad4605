"""How Python clients become members of a run. Nothing here is public."""
