// mma.sync of m16n8k8 in TF32 (FACTORS 1), or of m16n8k16 in bfloat16 (2), with float32 sums.
// Without tensor cores it is emulated, so that tests execute the indexing of its callers.
#include "bfloat16.cl"

#define GROUP (THREAD_X % 32 / 4)
#define IN_GROUP (THREAD_X % 4)

#if TENSOR_CORES

#define EXCHANGE_SIZE 1
#define UNROLL_MMA UNROLL

FUNCTION u32 in_tf32(float x) {
  u32 bits;
#if __CUDA_ARCH__ >= 900  // One instruction in the place of three; ties go to even.
  asm("cvt.rn.tf32.f32 %0, %1;" : "=r"(bits) : "f"(x));
#else
  asm("cvt.rna.tf32.f32 %0, %1;" : "=r"(bits) : "f"(x));
#endif
  return bits;
}

FUNCTION u32 bfloat16_pair(float low, float high) {
  u32 bits;
  asm("cvt.rn.bf16x2.f32 %0, %1, %2;" : "=r"(bits) : "f"(high), "f"(low));
  return bits;
}

FUNCTION void mma(const u32* a, const u32* b, LOCAL u32* exchange, float* c) {
  asm volatile(
#if FACTORS == 1
      "mma.sync.aligned.m16n8k8.row.col.f32.tf32.tf32.f32 "
#else
      "mma.sync.aligned.m16n8k16.row.col.f32.bf16.bf16.f32 "
#endif
      "{%0, %1, %2, %3}, {%4, %5, %6, %7}, {%8, %9}, {%0, %1, %2, %3};"
      : "+f"(c[0]), "+f"(c[1]), "+f"(c[2]), "+f"(c[3])
      : "r"(a[0]), "r"(a[1]), "r"(a[2]), "r"(a[3]), "r"(b[0]), "r"(b[1]));
}

#else

#define EXCHANGE_SIZE (6 * THREADS_X)
#define UNROLL_MMA _Pragma("unroll 1")

FUNCTION u32 in_tf32(float x) {
  return x != x ? 0x7fc00000u : (bits_of(x) + 0x1000u) & ~0x1fffu;
}

FUNCTION u32 bfloat16_pair(float low, float high) {
  return bits_of(in_bfloat16(high)) | bits_of(in_bfloat16(low)) >> 16;
}

// The fragments are those of the PTX manual. A lane (g, t) has the rows g and g + 8 of A and the
// column g of B. In TF32 its depths are t and t + 4; in bfloat16, 2 t + {0, 1} and 2 t + {8, 9}.
// Its sums are (g, 2 t), (g, 2 t + 1), (g + 8, 2 t) and (g + 8, 2 t + 1).
FUNCTION void mma(const u32* a, const u32* b, LOCAL u32* exchange, float* c) {
  for (i32 r = 0; r < 6; ++r) exchange[6 * THREAD_X + r] = r < 4 ? a[r] : b[r - 4];
  BARRIER;
  LOCAL const u32* warp = exchange + 6 * (THREAD_X / 32 * 32);
  for (i32 r = 0; r < 4; ++r) {
    for (i32 k = 0; k < 8; ++k) {  // In bfloat16, pairs of depths.
      const u32 x = warp[6 * (4 * GROUP + k % 4) + r / 2 + 2 * (k / 4)];
      const u32 y = warp[6 * (4 * (2 * IN_GROUP + r % 2) + k % 4) + 4 + k / 4];
      if (FACTORS == 2) c[r] = fma(float_of(x << 16), float_of(y << 16), c[r]);
      const u32 kept = FACTORS == 2 ? ~0xffffu : ~0u;
      c[r] = fma(float_of(x & kept), float_of(y & kept), c[r]);
    }
  }
  BARRIER;
}

#endif
