// Starling's firmware agent, for a program that has its own main loop, and a serial or radio driver.
//
// There is one agent, in static memory. Call these functions from one task, with 4 KiB of free
// stack. The header works in C and C++11. The library's sources need C++20, unless it is precompiled.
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

/// Transmits one packet, and returns when it has left. It must not call the agent.
typedef void (*starling_agent_sender)(const uint8_t* packet, size_t size);

/// Starts or restarts the agent on a serial line, without a model or samples. Returns NULL, or an
/// error message.
/// `identity` is the file that `starling enroll` writes. `entropy` must come from a true random
/// number generator: if it repeats, a recorded session can be replayed.
const char* starling_agent_start(const uint8_t* identity, size_t identity_size,
                                 const uint8_t entropy[STARLING_AGENT_ENTROPY_BYTES],
                                 starling_agent_writer write);

/// Processes bytes from the gateway, in pieces of any size. The piece that completes a training
/// request blocks for the whole round. Returns false unless it was started on a line.
bool starling_agent_receive(const uint8_t* bytes, size_t size);

/// As `starling_agent_start`, for a radio that sends and receives whole packets.
const char* starling_agent_start_radio(const uint8_t* identity, size_t identity_size,
                                       const uint8_t entropy[STARLING_AGENT_ENTROPY_BYTES],
                                       starling_agent_sender send);

/// Processes one packet that the radio has received, whoever it is for. The packet that completes a
/// training request blocks for the whole round. Returns false unless it was started on a radio.
bool starling_agent_receive_packet(const uint8_t* packet, size_t size);

/// Stores a training sample, in place of the oldest if the buffer is full. A change of `count`
/// discards all earlier samples. Returns false unless the agent has started, there are 1 to 128
/// inputs from -4 to 4, and `label` is from 0 to 15.
bool starling_agent_observe(const float* inputs, size_t count, int label);

/// Returns the class that the swarm's model predicts, or -1 if an input is out of range or there is
/// no model with `count` inputs yet. The model is the latest that has arrived whole, or was restored.
/// A model from before a run stays until that run succeeds, if there is room for both.
int starling_agent_predict(const float* inputs, size_t count);

/// Returns the last round in which the agent was asked to train, or 0 before the first.
uint32_t starling_agent_round(void);

/// Returns how often the model has been replaced since the start. Save when it has changed.
uint32_t starling_agent_models_received(void);

/// Three slots that outlast a reset, such as files or areas of flash. Slots 0 and 1 each take 20
/// bytes plus 4 for each parameter. Slot 2 takes 232 bytes, and holds keys. Writing one slot must
/// never damage another. Both functions return false if they fail.
typedef struct starling_agent_storage {
  /// Reads exactly `size` bytes. For a slot that was never written, it may fail or return anything.
  bool (*read)(unsigned slot, size_t offset, uint8_t* bytes, size_t size);
  /// Returns when the bytes would outlast a power cut. A slot is written in ascending order, and a
  /// write at offset 0 may erase it first.
  bool (*write)(unsigned slot, size_t offset, const uint8_t* bytes, size_t size);
} starling_agent_storage;

/// Saves the model. A power cut at any moment leaves either this model or the one saved before.
/// Returns false if there is no model, or the storage fails.
bool starling_agent_save(const starling_agent_storage* storage);

/// Before a deep sleep: saves the model, and the session unless a transfer is under way. If it
/// returns true, the agent has stopped. Otherwise the agent goes on, and may need a new session.
bool starling_agent_suspend(const starling_agent_storage* storage);

/// Directly after a start: restores the latest whole model that was saved with this identity, and
/// returns whether there was one. A suspended session is erased from the storage and then continued,
/// so no nonce can repeat. Without it, the gateway begins a new one. Samples are not restored.
bool starling_agent_restore(const starling_agent_storage* storage);

#ifdef __cplusplus
}
#endif
