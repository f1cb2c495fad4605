// As block_sums.cl, and with its bits. On CUDA, groups within a warp exchange registers instead, so
// these are no barrier, and there only whole warps must call them.
#include "block_sums.cl"

FUNCTION float sum_in_warp(float own, u32 lanes, LOCAL float* room) {
#ifndef __OPENCL_VERSION__
  if (lanes <= 32) {
    UNROLL for (u32 apart = lanes / 2; apart > 0; apart /= 2) {
      own += __shfl_xor_sync(~0u, own, apart);
    }
    return own;
  }
#endif
  return lanes == 1 ? own : sum_of_lanes(own, lanes, room);
}

FUNCTION float largest_in_warp(float own, u32 lanes, LOCAL float* room) {
#ifndef __OPENCL_VERSION__
  if (lanes <= 32) {
    UNROLL for (u32 apart = lanes / 2; apart > 0; apart /= 2) {
      own = fmax(own, __shfl_xor_sync(~0u, own, apart));
    }
    return own;
  }
#endif
  return lanes == 1 ? own : largest_of_lanes(own, lanes, room);
}
