/* Sectors 0 to 2 of the first bank hold the image, and sector 3 the identity page: the chips with
   1 MiB of flash have these too. The RAM is the DTCM, which needs no data cache. */
MEMORY {
  flash (rx) : ORIGIN = 0x08000000, LENGTH = 384K
  ram (rw)   : ORIGIN = 0x20000000, LENGTH = 128K
}
identity_start = 0x08060000;
INCLUDE sections.ld
