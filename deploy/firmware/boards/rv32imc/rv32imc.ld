/* Both regions are RAM in QEMU's virt machine. */
MEMORY {
  flash (rx) : ORIGIN = 0x80000000, LENGTH = 1M
  ram (rw)   : ORIGIN = 0x80200000, LENGTH = 384K
}
identity_start = 0x80100000;
INCLUDE sections.ld
