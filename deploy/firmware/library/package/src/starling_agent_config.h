// Build settings. Set them with menuconfig in ESP-IDF, with build_flags in PlatformIO, and here for
// the Arduino IDE. A #define in a sketch does not reach a library, and none reaches a precompiled
// archive.
#pragma once

// embedded_min or embedded_alloc, as in the swarm file.
#ifndef STARLING_AGENT_PROFILE
#define STARLING_AGENT_PROFILE embedded_min
#endif

// The largest model. Each parameter takes 12 bytes of RAM.
#ifndef STARLING_AGENT_PARAMETERS
#define STARLING_AGENT_PARAMETERS 2560
#endif

// 1 uses the platform's libsodium, which embedded_alloc needs. 0 uses Starling's own
// ChaCha20-Poly1305, which has not been audited.
#ifndef STARLING_AGENT_LIBSODIUM
#define STARLING_AGENT_LIBSODIUM 0
#endif
