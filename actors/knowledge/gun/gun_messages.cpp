#include "actors/knowledge/gun/gun_messages.hpp"

#include <utility>

#include <nlohmann/json.hpp>

namespace starling::knowledge {

namespace {

using gun_json = nlohmann::json;
using gun_failure = messages::failure<std::string>;

/// Null if `object` is no object, or has no such member.
const gun_json& gun_member(const gun_json& object, const std::string& name) {
  static const gun_json absent;
  const auto found = object.find(name);
  return found == object.end() ? absent : *found;
}

std::optional<field_value> read_gun_value(const gun_json& value) {
  if (value.is_null()) return field_value{};
  if (value.is_boolean()) return field_value{value.get<bool>()};
  if (value.is_number()) return field_value{value.get<double>()};
  if (value.is_string()) return field_value{value.get<std::string>()};
  const auto& target = gun_member(value, "#");
  if (!target.is_string() || value.size() != 1) return std::nullopt;
  return field_value{node_link{target.get<std::string>()}};
}

messages::result<field_entry, std::string> read_gun_field(const std::string& node,
                                                          const std::string& field,
                                                          const gun_json& value,
                                                          const gun_json& time) {
  if (!time.is_number()) return gun_failure{"a field has no time in its node's \">\""};
  auto read = read_gun_value(value);
  if (!read) return gun_failure{"a value must be null, a boolean, a number, a text or a link"};
  field_entry entry{time.get<double>(), node, field, std::move(*read)};
  if (const auto invalid = check(entry)) return gun_failure{invalid->message};
  return entry;
}

messages::result<std::vector<field_entry>, std::string> read_gun_put(const gun_json& put,
                                                                     std::size_t& fields_left) {
  if (!put.is_object()) return gun_failure{"a put must be an object of nodes"};
  std::vector<field_entry> entries;
  for (auto node = put.begin(); node != put.end(); ++node) {
    const auto& metadata = gun_member(*node, "_");
    const auto& name = gun_member(metadata, "#");
    if (!name.is_string() || name.get_ref<const std::string&>() != node.key()) {
      return gun_failure{R"(a node must repeat its name in "_":{"#":NAME})"};
    }
    const auto& times = gun_member(metadata, ">");
    for (auto field = node->begin(); field != node->end(); ++field) {
      if (field.key() == "_") continue;
      if (fields_left == 0) {
        return gun_failure{"a frame may have at most " + std::to_string(gun_frame_fields_max) +
                           " fields"};
      }
      --fields_left;
      auto entry = read_gun_field(node.key(), field.key(), *field, gun_member(times, field.key()));
      if (!entry) return gun_failure{entry.error()};
      entries.push_back(std::move(*entry));
    }
  }
  return entries;
}

gun_message read_gun_message(const gun_json& object, std::string id, std::size_t& fields_left) {
  gun_message message{std::move(id), !gun_member(object, "@").is_null()};
  if (const auto& put = gun_member(object, "put"); !put.is_null()) {
    auto entries = read_gun_put(put, fields_left);
    if (entries) {
      message.put = std::move(*entries);
    } else {
      message.error = entries.error();
    }
  } else if (const auto& get = gun_member(object, "get"); !get.is_null()) {
    const auto& node = gun_member(get, "#");
    if (!node.is_string()) {
      message.error = "a get must name one node; ranges of nodes are not supported";
      return message;
    }
    message.get = gun_get{node.get<std::string>()};
    // A range of fields is answered with the whole node, which the client filters.
    const auto& field = gun_member(get, ".");
    if (field.is_string()) message.get->field = field.get<std::string>();
  }
  return message;
}

}  // namespace

messages::result<std::vector<gun_message>, std::string> parse_gun_frame(std::string_view frame) {
  if (frame.size() > gun_frame_bytes_max) return gun_failure{"a frame may have at most 1 MiB"};
  const auto document = gun_json::parse(frame, nullptr, false);
  if (!document.is_structured()) {
    return gun_failure{"a frame must be a JSON object or array, with valid Unicode"};
  }
  std::vector<gun_message> read;
  std::size_t fields_left = gun_frame_fields_max;
  const auto add = [&](const gun_json& object) {
    const auto& id = gun_member(object, "#");
    if (!id.is_string() || id.get_ref<const std::string&>().size() > gun_id_bytes_max) return false;
    read.push_back(read_gun_message(object, id.get<std::string>(), fields_left));
    return true;
  };
  bool valid = document.is_array() || add(document);
  for (std::size_t i = 0; valid && document.is_array() && i < document.size(); ++i) {
    valid = add(document[i]);
  }
  if (!valid) return gun_failure{"each message needs an id \"#\" of at most 128 bytes"};
  return read;
}

std::string gun_quoted(std::string_view text) {
  return gun_json(text).dump(-1, ' ', false, gun_json::error_handler_t::replace);
}

std::string gun_put_member(std::span<const field_entry> fields) {
  std::string times;
  std::string values;
  for (const auto& entry : fields) {
    const auto name = gun_quoted(entry.field) + ':';
    times.append(times.empty() ? "" : ",").append(name).append(to_json(entry.time));
    values.append(",").append(name).append(to_json(entry.value));
  }
  const auto node = gun_quoted(fields.front().node);
  return R"("put":{)" + node + R"(:{"_":{"#":)" + node + R"(,">":{)" + times + "}}" + values + "}}";
}

}  // namespace starling::knowledge
