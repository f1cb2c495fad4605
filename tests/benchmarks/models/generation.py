#!/usr/bin/env python3
"""Greedy generation with a Hugging Face folder of GPT-2: Starling beside transformers, in turns.

Needs a Python with torch and transformers. Fails if the two texts differ.
"""
import argparse
import statistics
import subprocess
import time

import torch
import transformers

PROMPT = "The history of the city begins"


def timed(work):
    start = time.perf_counter()
    result = work()
    return time.perf_counter() - start, result


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("starling")
    parser.add_argument("folder")
    parser.add_argument("--tokens", type=int, default=128)
    parser.add_argument("--repetitions", type=int, default=3)
    options = parser.parse_args()
    model = transformers.AutoModelForCausalLM.from_pretrained(options.folder).float().eval()
    tokenizer = transformers.AutoTokenizer.from_pretrained(options.folder)

    def starling(tokens):
        return subprocess.run([options.starling, "generate", options.folder, "--prompt", PROMPT,
                               "--tokens", str(tokens), "--temperature", "0"], check=True,
                              stdout=subprocess.PIPE, text=True).stdout[:-1]

    def with_threads(threads):
        def generate(tokens):
            torch.set_num_threads(threads)
            ids = model.generate(**tokenizer(PROMPT, return_tensors="pt"), max_new_tokens=tokens,
                                 do_sample=False, pad_token_id=tokenizer.eos_token_id)
            return tokenizer.decode(ids[0], clean_up_tokenization_spaces=False)
        return generate

    sides = {"Starling, 1 thread": starling, "transformers, 1 thread": with_threads(1),
             "transformers, 2 threads": with_threads(2)}
    rates, texts = {name: [] for name in sides}, set()
    with_threads(2)(2)  # reads the weights from their file
    for _ in range(options.repetitions):
        for name, generate in sides.items():
            # The time to the first token is subtracted: it includes loading and the prompt.
            first, _ = timed(lambda generate=generate: generate(1))
            whole, text = timed(lambda generate=generate: generate(1 + options.tokens))
            rates[name].append(options.tokens / (whole - first))
            texts.add(text)
    for name, values in rates.items():
        print(f"{name:25}{statistics.median(values):6.1f} tokens/s "
              f"({min(values):.1f} to {max(values):.1f})")
    print(f"transformers {transformers.__version__}, torch {torch.__version__}")
    if len(texts) != 1:
        raise SystemExit(f"the texts differ: {texts}")


if __name__ == "__main__":
    main()
