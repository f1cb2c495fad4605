/* The layout of every image. A board's script defines the regions flash and ram, and the address
   identity_start. An agent's source sets ram_bytes_max and stack_bytes from its profile. */
ENTRY(on_reset)
PROVIDE(ram_bytes_max = LENGTH(ram));
PROVIDE(stack_bytes = 8K);

SECTIONS {
  /* A RISC-V processor starts by executing .start, a Cortex-M by reading the table. */
  .start : { KEEP(*(.start)) } > flash
  .vectors (READONLY) : ALIGN(4) { vector_table = .; LONG(stack_top) KEEP(*(.vectors)) } > flash
  .text : { *(.text*) } > flash
  .rodata : ALIGN(4) { *(.rodata* .srodata*) } > flash
  /* check_image.py fills this in. */
  .stack_worst (READONLY) : ALIGN(4) { stack_worst = .; LONG(0) } > flash
  .init_array : { KEEP(*(.init_array*)) } > flash
  /* Lowest, so that it cannot grow into data. */
  .stack (NOLOAD) : { . += stack_bytes; stack_top = .; } > ram
  .data : ALIGN(8) { data_start = .; *(.data* .sdata*) data_end = .; } > ram AT > flash
  .bss (NOLOAD) : { *(.bss* .sbss*) bss_end = .; } > ram AT > ram
  /DISCARD/ : { *(.ARM.exidx* .ARM.extab* .eh_frame) }
}
data_in_flash = LOADADDR(.data);
ASSERT(SIZEOF(.init_array) == 0, "constructors of globals are not called")
ASSERT(bss_end - ORIGIN(ram) <= ram_bytes_max, "the image needs more RAM than its profile has")
