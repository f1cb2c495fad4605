// To the nearest bfloat16, ties to even.
FUNCTION float in_bfloat16(float x) {
  const u32 bits = bits_of(x);
  return x != x ? float_of(0x7fc00000u) : float_of((bits + 0x7fffu + (bits >> 16 & 1)) & ~0xffffu);
}
