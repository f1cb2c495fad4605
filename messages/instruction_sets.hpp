#pragma once

// For which instruction sets Highway compiles a kernel; include it before hwy/foreach_target.h.
// Left out: sets of unknown register width, which cannot be held in arrays, and AVX3_DL, which adds
// nothing to float arithmetic but compile time.
#define HWY_DISABLED_TARGETS \
  (HWY_AVX3_DL | HWY_SVE | HWY_SVE2 | HWY_SVE_256 | HWY_SVE2_128 | HWY_RVV)

// The loader chooses among a function's versions before a sanitizer's runtime has started.
#if defined(__SANITIZE_THREAD__) || defined(__SANITIZE_ADDRESS__)
#define STARLING_SANITIZED
#elif defined(__has_feature)
#if __has_feature(thread_sanitizer) || __has_feature(address_sanitizer)
#define STARLING_SANITIZED
#endif
#endif

// Before a function of plain loops: it is compiled for each of these sets, and the processor's own
// runs. What it calls has to be inlined for that.
#if defined(__x86_64__) && defined(__gnu_linux__) && !defined(STARLING_SANITIZED)
#define STARLING_EACH_SET \
  __attribute__((target_clones("arch=x86-64-v4", "arch=x86-64-v3", "default")))
#else
#define STARLING_EACH_SET
#endif
