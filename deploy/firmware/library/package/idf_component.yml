version: "@VERSION@"
description: Trains a small neural network on a microcontroller as a node of a Starling swarm.
license: BSD-3-Clause
dependencies:
  idf: ">=5.1"
  espressif/libsodium: "^1.0.20"
