// Starling's firmware agent, for a program that has its own main loop and serial driver.
//
// There is one agent, in static memory. Call these functions from one task, with 4 KiB of free
// stack. The header works in C and C++; the library's sources need C++20.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

#define STARLING_AGENT_ENTROPY_BYTES 16

/// Sends all `size` bytes to the gateway. It may block, and must not call the agent.
typedef void (*starling_agent_writer)(const uint8_t* bytes, size_t size);

/// Starts or restarts the agent, without a model or samples. Returns NULL, or an error message.
/// `identity` is the file that `starling enroll` writes. `entropy` must come from a true random
/// number generator: if it repeats, a recorded session can be replayed.
const char* starling_agent_start(const uint8_t* identity, size_t identity_size,
                                 const uint8_t entropy[STARLING_AGENT_ENTROPY_BYTES],
                                 starling_agent_writer write);

/// Processes bytes from the gateway, in pieces of any size. The piece that completes a training
/// request blocks for the whole round. Returns false if the agent has not started.
bool starling_agent_receive(const uint8_t* bytes, size_t size);

/// Stores a training sample, in place of the oldest if the buffer is full. A change of `count`
/// discards all earlier samples. Returns false unless the agent has started, there are 1 to 128
/// inputs from -4 to 4, and `label` is from 0 to 15.
bool starling_agent_observe(const float* inputs, size_t count, int label);

/// Returns the class that the swarm's model predicts, or -1 if an input is out of range or there is
/// no model with `count` inputs yet. The model is the one with which the latest round began.
int starling_agent_predict(const float* inputs, size_t count);

/// Returns the last round in which the agent was asked to train, or 0 before the first.
uint32_t starling_agent_round(void);

#ifdef __cplusplus
}
#endif
