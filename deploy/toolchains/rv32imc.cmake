# 32-bit RISC-V with the ESP32-C3's extensions. Version 2.2 of the ISA includes the CSR
# instructions, so Debian's rv32im libraries match.
set(CMAKE_SYSTEM_NAME Generic)
set(CMAKE_SYSTEM_PROCESSOR riscv32)
set(CMAKE_C_COMPILER riscv64-unknown-elf-gcc)
set(CMAKE_CXX_COMPILER riscv64-unknown-elf-g++)
set(CMAKE_TRY_COMPILE_TARGET_TYPE STATIC_LIBRARY)
set(processor "-march=rv32imc -misa-spec=2.2 -mabi=ilp32")
# With these, the disassembly shows check_image.py every function whose address is taken.
string(APPEND processor " -mcmodel=medany -mno-explicit-relocs -fno-jump-tables")
set(CMAKE_C_FLAGS_INIT "${processor} --specs=picolibc.specs")

# Debian has no libstdc++ for this compiler. The firmware uses only headers, and those of the Arm
# toolchain fit: they are configured for 32 bits, no threads, and newlib, which picolibc derives
# from. Their #include_next needs picolibc after them, and its specs file would put it first.
execute_process(COMMAND arm-none-eabi-g++ -x c++ -E -v /dev/null
  OUTPUT_QUIET ERROR_VARIABLE search_list)
if(NOT search_list MATCHES "\n (/[^\n]*/c\\+\\+/[0-9.]+)\n")
  message(FATAL_ERROR "rv32imc needs gcc-arm-none-eabi and libstdc++-arm-none-eabi-dev")
endif()
set(CMAKE_CXX_FLAGS_INIT "${processor} -isystem ${CMAKE_MATCH_1} \
-isystem ${CMAKE_MATCH_1}/arm-none-eabi -isystem /usr/lib/picolibc/riscv64-unknown-elf/include")
