MEMORY {
  flash (rx) : ORIGIN = 0, LENGTH = 1M
  ram (rw)   : ORIGIN = 0x20000000, LENGTH = 4M
}
identity_start = ORIGIN(flash) + LENGTH(flash);
INCLUDE sections.ld
