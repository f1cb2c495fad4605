#include "deploy/config/config_error.hpp"

namespace starling::deploy {

std::string to_string(const config_error& error) {
  std::string text = error.file;
  if (error.line > 0) {
    text += ':' + std::to_string(error.line) + ':' + std::to_string(error.column);
  }
  const bool named = text.ends_with(error.key) || error.message.starts_with(error.key + ": ");
  if (!error.key.empty() && !named) {
    text += (text.empty() ? "" : ": ") + error.key;
  }
  text += (text.empty() ? "" : ": ") + error.message;
  if (!error.accepted.empty()) text += " (accepted: " + error.accepted + ')';
  return text;
}

}  // namespace starling::deploy
