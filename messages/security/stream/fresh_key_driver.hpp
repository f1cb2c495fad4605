#pragma once

#include "messages/security/stream/key_stream.hpp"

namespace starling::messages {

/// Returns a new key from the operating system's random source. Aborts if there is none.
[[nodiscard]] stream_key fresh_stream_key();

}  // namespace starling::messages
