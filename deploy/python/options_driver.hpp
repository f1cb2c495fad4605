#pragma once

#include <string>

#include "deploy/config/swarm_file.hpp"
#include "deploy/library/run_wishes.hpp"
#include "deploy/python/object_driver.hpp"

namespace starling::python {

/// Reads a swarm's description. Without a `file`, `text` is a whole swarm file; with one, it is a
/// JSON list of KEY=VALUE overrides. Throws: std::invalid_argument.
deploy::swarm_file read_options(const std::string& text, const std::string& file);

/// The error's text; it names a line only where there is a file.
std::string message_of(deploy::config_error error);

/// The entries host, key, data, listen, certificate, tls_key and authority of a dict.
deploy::host_flags host_flags_of(const object& arguments);

}  // namespace starling::python
