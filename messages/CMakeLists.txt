starling_library(messages
  DEPENDS PkgConfig::SODIUM SHELL_DEPENDS OpenSSL::Crypto)
target_link_libraries(starling_messages
  PRIVATE PkgConfig::LZ4 PkgConfig::ZSTD hwy::hwy $<BUILD_INTERFACE:BLAKE3::blake3>
    ${BLAKE3_LIBRARIES})
# A fused multiply-add rounds once where two instructions round twice: without it the kernels
# write the same bytes on every instruction set.
set_source_files_properties(compression/half.cpp compression/quantise.cpp
  PROPERTIES COMPILE_OPTIONS -ffp-contract=off)
# The speed of its short loops otherwise varies by a third with the address that they are linked at.
set_source_files_properties(compression/sparse/selection.cpp
  PROPERTIES COMPILE_OPTIONS -falign-loops=64)

if(NOT STARLING_SHELLS)
  target_compile_definitions(starling_messages PRIVATE STARLING_WITHOUT_OPENSSL)
endif()
starling_embed(starling_messages)
starling_embed_text(messages/module_options "${starling_module_options}")
starling_modules(starling_messages)
