# The ESP-IDF component. idf_component.yml adds libsodium to its requirements.
idf_component_register(
  SRCS
    @SOURCES@
  INCLUDE_DIRS src)

target_compile_definitions(${COMPONENT_LIB} PRIVATE
  STARLING_AGENT_LIBSODIUM=1 STARLING_AGENT_PARAMETERS=${CONFIG_STARLING_AGENT_PARAMETERS})
if(CONFIG_STARLING_AGENT_SIGNS)
  target_compile_definitions(${COMPONENT_LIB} PRIVATE STARLING_AGENT_PROFILE=embedded_alloc)
endif()
# The training loops are slow at ESP-IDF's default, -Og.
target_compile_options(${COMPONENT_LIB} PRIVATE -O2)
