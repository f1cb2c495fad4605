# Two PyTorch stages fine-tune a language model: starling run lora.yaml --config text=FILE
swarm: {name: lora, nodes: 2}
split: {parts: 2}
script: lora_stage.py
rounds: {max: 3}
strategy: {batch: 8, micro_batches: 8, local_steps: 2}
evaluation: {samples: 8}
