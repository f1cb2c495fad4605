#include "deploy/python/options_driver.hpp"

#include <stdexcept>
#include <utility>
#include <vector>

#include "deploy/config/overrides.hpp"

namespace starling::python {

namespace {

std::vector<deploy::override_value> read_overrides(const std::string& text) {
  std::vector<deploy::override_value> overrides;
  for (const auto& setting : object::import("json").attribute("loads")(text).as_vector()) {
    auto parsed = deploy::parse_set(setting.as_text());
    if (!parsed) throw std::invalid_argument(message_of(parsed.error()));
    overrides.push_back(*std::move(parsed));
  }
  return overrides;
}

}  // namespace

deploy::swarm_file read_options(const std::string& text, const std::string& file) {
  auto read = file.empty() ? deploy::read_swarm_text(text, "", ".")
                           : deploy::read_swarm_file(file, read_overrides(text));
  if (!read) throw deploy::config_exception(read.error(), message_of(read.error()));
  return *std::move(read);
}

std::string message_of(deploy::config_error error) {
  if (error.file.empty()) error.line = 0;
  return to_string(error);
}

deploy::host_flags host_flags_of(const object& arguments) {
  const auto text = [&](const char* name) { return arguments.at(name).as_text(); };
  std::vector<std::string> absent;
  if (arguments.has("absent")) {
    for (const auto& name : arguments.at("absent").as_vector()) absent.push_back(name.as_text());
  }
  return {.name = text("host"),
          .key = text("key"),
          .data = text("data"),
          .listen = text("listen"),
          .certificate = text("certificate"),
          .tls_key = text("tls_key"),
          .authority = text("authority"),
          .absent = std::move(absent),
          .ledger = arguments.has("ledger") ? text("ledger") : ""};
}

}  // namespace starling::python
