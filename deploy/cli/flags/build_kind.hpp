#pragma once

namespace starling::deploy {

/// Whether this build is not fully optimised. The published benchmarks do not hold for it.
#ifdef STARLING_QUICK_BUILD
inline constexpr bool is_quick_build = true;
#else
inline constexpr bool is_quick_build = false;
#endif

}  // namespace starling::deploy
