#pragma once

#include <cmath>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "actors/core/reports/run_result.hpp"

namespace starling::deploy {

/// What an object has under a key; null where it has nothing. Not a copy: that of something nested
/// a million deep would overflow the stack.
inline const nlohmann::json& json_member(const nlohmann::json& object, const char* key) {
  static const nlohmann::json nothing;
  const auto found = object.find(key);
  return found == object.end() ? nothing : *found;
}

/// JSON has neither NaN nor infinity: null stands for them. `Json`: a kind of nlohmann's.
template <class Json>
Json json_number(double value) {
  return std::isfinite(value) ? Json(value) : Json(nullptr);
}

/// Reads members of one object; keeps the first complaint and goes on with defaults after it.
class object_reader {
 public:
  object_reader(const nlohmann::json& object, std::string where,
                std::optional<std::string>& complaint)
      : object_(object), where_(std::move(where)), complaint_(complaint) {
    if (!object.is_object()) complain("", "an object");
  }

  void read(const char* key, std::uint64_t& out) {
    const nlohmann::json* member = find(key);
    if (member == nullptr) return;
    if (!member->is_number_unsigned()) return complain(key, "a number without sign or fraction");
    out = member->get<std::uint64_t>();
  }
  void read(const char* key, double& out) {
    const nlohmann::json* member = find(key);
    if (member == nullptr) return;
    if (member->is_null()) {
      out = std::numeric_limits<double>::quiet_NaN();
    } else if (member->is_number()) {
      out = member->get<double>();
    } else {
      complain(key, "a number or null");
    }
  }
  void read(const char* key, std::string& out) {
    const nlohmann::json* member = find(key);
    if (member == nullptr) return;
    if (!member->is_string()) return complain(key, "a string");
    out = member->get<std::string>();
  }
  void read(const char* key, std::vector<double>& out) {
    const nlohmann::json* member = find(key);
    if (member == nullptr) return;
    if (!member->is_array()) return complain(key, "an array of numbers");
    for (const nlohmann::json& number : *member) {
      if (!number.is_number()) return complain(key, "an array of numbers");
      out.push_back(number.get<double>());
    }
  }
  void read(const char* key, std::map<std::string, double>& out) {
    const nlohmann::json* member = find(key);
    if (member == nullptr) return;
    if (!member->is_object()) return complain(key, "an object of numbers");
    object_reader metrics(*member, where_ + key + ".", complaint_);
    for (const auto& [name, value] : member->items()) metrics.read(name.c_str(), out[name]);
  }
  void read(const char* key, refusal_counts& out) {
    const nlohmann::json* member = find(key);
    if (member == nullptr) return;
    object_reader counts(*member, where_ + key + ".", complaint_);
    for (std::size_t i = 0; i < messages::refusal_kinds; ++i) {
      counts.read(std::string(messages::refusal_names[i]).c_str(), out[i]);
    }
  }
  const nlohmann::json* array(const char* key) {
    const nlohmann::json* member = find(key);
    if (member == nullptr || member->is_array()) return member;
    complain(key, "an array");
    return nullptr;
  }
  const nlohmann::json* find(const char* key) const {
    if (!object_.is_object()) return nullptr;
    const auto member = object_.find(key);
    return member == object_.end() ? nullptr : &*member;
  }
  void require(const char* key) {
    if (find(key) == nullptr) complain(key, "present");
  }
  void complain(const std::string& key, const std::string& expected) {
    if (complaint_) return;
    const std::string place = where_ + key;
    complaint_ = (place.empty() ? "the text" : "\"" + place + "\"") + " must be " + expected;
  }

 private:
  const nlohmann::json& object_;
  std::string where_;
  std::optional<std::string>& complaint_;
};

}  // namespace starling::deploy
