#include "optimizers/core/data/yaml_quotes.hpp"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include <sstream>
#include <string_view>

namespace starling::optimizers {

namespace {

struct last_scalar_finder final : YAML::EventHandler {
  yaml_position found;

  void OnScalar(const YAML::Mark& mark, const std::string&, YAML::anchor_t,
                const std::string&) override {
    found = {static_cast<std::size_t>(mark.line) + 1, static_cast<std::size_t>(mark.column) + 1};
  }
  void OnDocumentStart(const YAML::Mark&) override {}
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark&, YAML::anchor_t) override {}
  void OnAlias(const YAML::Mark&, YAML::anchor_t) override {}
  void OnSequenceStart(const YAML::Mark&, const std::string&, YAML::anchor_t,
                       YAML::EmitterStyle::value) override {}
  void OnSequenceEnd() override {}
  void OnMapStart(const YAML::Mark&, const std::string&, YAML::anchor_t,
                  YAML::EmitterStyle::value) override {}
  void OnMapEnd() override {}
};

/// Nothing if the text is not YAML.
std::optional<yaml_position> last_scalar_of(const std::string& text) {
  std::istringstream stream(text);
  last_scalar_finder finder;
  try {
    YAML::Parser(stream).HandleNextDocument(finder);
  } catch (const YAML::Exception&) {
    return std::nullopt;
  }
  return finder.found;
}

}  // namespace

std::optional<yaml_position> find_unclosed_quote(const std::string& text) {
  using namespace std::string_view_literals;
  if (text.find_first_of("\"'") == text.npos) return std::nullopt;
  // A comment changes no document, but the library rejects a quoted value that ends in one.
  const auto comment = text.starts_with("\xff\xfe")   ? "\n\0#\0"sv  // UTF-16
                       : text.starts_with("\xfe\xff") ? "\0\n\0#"sv
                                                      : "\n#"sv;
  return last_scalar_of(text + std::string(comment)) ? std::nullopt : last_scalar_of(text);
}

}  // namespace starling::optimizers
