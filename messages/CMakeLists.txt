starling_library(messages
  CORES
    agent/agent_session.cpp
    agent/packed_change.cpp
    audit/merkle_tree.cpp
    audit/signed_note.cpp
    compression/byte_codec.cpp
    compression/chain.cpp
    compression/choose_compression.cpp
    compression/compress.cpp
    compression/compressed_head.cpp
    compression/error_feedback.cpp
    compression/half.cpp
    compression/own_codec.cpp
    compression/sparse/positions.cpp
    compression/quantise.cpp
    compression/sparse/selection.cpp
    security/aead.cpp
    security/envelope/envelope_endpoint.cpp
    security/envelope/envelope_header.cpp
    security/envelope/evidence.cpp
    security/envelope/inbound_stream.cpp
    security/envelope/opening.cpp
    security/envelope/outbound_stream.cpp
    security/envelope/session_keys.cpp
    security/hkdf.cpp
    security/files/key_text.cpp
    security/keys.cpp
    security/files/passphrase.cpp
    security/peer_registry.cpp
    security/registration.cpp
    security/files/sealed_file.cpp
    security/stream/aes_ctr.cpp
    security/stream/key_stream.cpp
    text/base64.cpp
    text/csv_field.cpp
    text/number_format.cpp
    text/printable.cpp
    text/utc_time.cpp
    types/blake3.cpp
    types/content_hash.cpp
    types/hook.cpp
    types/octets.cpp
    types/random.cpp
    types/shared_bytes.cpp
    types/storage/block_pool.cpp
    types/tensor.cpp
    protocols/job_messages.cpp
  DEPENDS PkgConfig::SODIUM)
target_link_libraries(starling_messages
  PRIVATE PkgConfig::LZ4 PkgConfig::ZSTD hwy::hwy $<BUILD_INTERFACE:BLAKE3::blake3>
    ${BLAKE3_LIBRARIES})
starling_optional_part(starling_messages STARLING_SHELLS
  SHELLS
    security/certificates/certificate_check_driver.cpp
    security/certificates/request_driver.cpp
    security/stream/fresh_key_driver.cpp
    security/stream/openssl_driver.cpp
  SHELL_DEPENDS OpenSSL::Crypto)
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
