# Embeds text files, for `asset`.
set(cases "")
foreach(path IN ITEMS containers/Containerfile jobs/queue/schema.sql server/live/page.css server/live/page.html
    server/live/page.js server/live/openapi.yaml jobs/sandbox/compiled_task.c systemd/hardening.conf)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
  file(READ ${path} text)
  string(APPEND cases "  if (path == \"${path}\") return R\"asset(${text})asset\";\n")
endforeach()
file(CONFIGURE OUTPUT assets/assets.cpp @ONLY CONTENT [[
#include <stdexcept>
#include "deploy/assets/assets.hpp"
std::string_view starling::deploy::asset(std::string_view path) {
@cases@  throw std::logic_error("no such asset");
}
]])
