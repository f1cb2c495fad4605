/* Flash sectors 0 to 8 hold the image, 9 and 10 the boot counter, and 11 the identity page. */
MEMORY {
  flash (rx) : ORIGIN = 0x08000000, LENGTH = 640K
  ram (rw)   : ORIGIN = 0x20000000, LENGTH = 128K
}
identity_start = 0x080e0000;
INCLUDE sections.ld
