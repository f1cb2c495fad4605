#include "deploy/python/options_driver.hpp"

#include <filesystem>
#include <stdexcept>
#include <utility>
#include <vector>

#include "deploy/config/overrides.hpp"
#include "deploy/python/module_driver.hpp"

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

/// The swarm file that a site has written for this process. It is set before any run begins.
std::filesystem::path& plan_file() {
  static std::filesystem::path file;
  return file;
}

object set_plan_file(const object& arguments) {
  plan_file() = arguments[0].as_text();
  return {};
}

default_set defaults_of_file(const std::string& file) {
  std::error_code missing;
  return std::filesystem::equivalent(file, plan_file(), missing) ? default_set::stored
                                                                 : default_set::current;
}

}  // namespace

PyMethodDef* options_functions() {
  static PyMethodDef functions[] = {function_entry<set_plan_file>("set_plan_file"), {}};
  return functions;
}

deploy::swarm_file read_options(const std::string& text, const std::string& file) {
  auto read = file.empty()
                  ? deploy::read_swarm_text(text, "", ".")
                  : deploy::read_swarm_file(file, read_overrides(text), defaults_of_file(file));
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
