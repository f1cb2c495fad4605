#include "transports/http/multipart.hpp"

#include <cstring>

namespace starling::transports {

namespace {

std::string field_parameter(std::string_view field, const std::string& name) {
  const auto at = std::min(field.find(' ' + name + '='), field.find(';' + name + '='));
  if (at == field.npos) return {};
  field.remove_prefix(at + name.size() + 2);
  if (field.starts_with('"')) field.remove_prefix(1);
  return std::string(field.substr(0, field.find_first_of("\";\r")));
}

}  // namespace

std::map<std::string, std::string_view> form_parts(const http_request& form) {
  const auto need = [](bool there, const char* what) {
    if (!there)
      throw http_error(400, "malformed", std::string("multipart/form-data needs ") + what);
  };
  const auto border = "\r\n--" + field_parameter(form.field("content-type"), "boundary");
  std::string_view rest = form.body;
  const auto take_until = [&](std::string_view mark) {
    const auto* found =
        static_cast<const char*>(::memmem(rest.data(), rest.size(), mark.data(), mark.size()));
    need(found != nullptr && border.size() > 4, "its boundary before each part and after the last");
    const std::string_view before(rest.data(), found);
    rest.remove_prefix(before.size() + mark.size());
    return before;
  };
  std::map<std::string, std::string_view> parts;
  for (take_until(std::string_view(border).substr(2)); !rest.starts_with("--");) {
    const auto name = field_parameter(take_until("\r\n\r\n"), "name");
    need(parts.size() < 8 && name.size() < 64 && parts.emplace(name, take_until(border)).second,
         "at most eight parts, of different short names");
  }
  return parts;
}

}  // namespace starling::transports
