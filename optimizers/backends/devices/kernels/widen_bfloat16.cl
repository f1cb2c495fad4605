// Copies a matrix of bfloat16 to a dense one of float32.
KERNEL(widen_bfloat16, u64 from, u64 stride, u64 row_length, u64 count, u64 to) {
  const u64 i = (u64)BLOCK_X * THREADS_X + THREAD_X;
  if (i >= count) return;
  const u32 bits = AT(const u16, from)[i / row_length * stride + i % row_length];
  AT(float, to)[i] = float_of(bits << 16);
}
