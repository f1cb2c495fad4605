# Joins the sources into the one ES module, javascript/starling-agent.mjs in the build folder, and
# compiles it and the demo page into TARGET.
function(starling_embed_browser_agent target)
  set(here ${CMAKE_CURRENT_FUNCTION_LIST_DIR})
  set(module "// Starling's agent for browsers and Node.js, joined from deploy/javascript.\n")
  # Each source follows those that it imports.
  foreach(name ../vendor/noble bytes msgpack ciphers identity envelopes link sea entries records
      experience patterns memories store author replica writer synchronizer connection options
      folder agent)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${here}/source/${name}.mjs)
    file(READ ${here}/source/${name}.mjs text)
    string(REGEX REPLACE "\nimport [^;]*;" "" text "${text}")
    string(REPLACE "\nexport " "\n" text "${text}")
    string(APPEND module "\n${text}")
  endforeach()
  string(APPEND module "\nexport {Agent, AgentError, seaDecrypt, seaEncrypt};\n")
  set(output ${PROJECT_BINARY_DIR}/javascript)
  file(CONFIGURE OUTPUT ${output}/starling-agent.mjs @ONLY CONTENT "@module@")
  configure_file(${here}/starling-agent.d.mts ${output} COPYONLY)
  starling_embed_text(deploy/javascript/starling-agent.mjs "${module}")
  starling_embed(${target} ${here}/starling-agent.d.mts
    ${here}/demo/demo.css ${here}/demo/demo.html ${here}/demo/demo.js ${here}/demo/offline.js)
endfunction()
