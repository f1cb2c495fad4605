#pragma once

// Precompiled for the quick build. Nothing calls the functions below: they make clang instantiate
// once the templates that most units use.

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <charconv>
#include <chrono>
#include <cmath>
#include <condition_variable>
#include <cstdint>
#include <cstring>
#include <deque>
#include <filesystem>
#include <fstream>
#include <functional>
#include <future>
#include <iomanip>
#include <iostream>
#include <limits>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <numeric>
#include <optional>
#include <set>
#include <shared_mutex>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <thread>
#include <tuple>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <variant>
#include <vector>

#include <nlohmann/json.hpp>

namespace starling_precompiled {

template <class T>
void use_value() {
  T first{};
  T second(first);
  T third(std::move(second));
  first = third;
  first = std::move(third);
}

template <class T>
void use_containers_of(const T& value) {
  use_value<std::vector<T>>();
  use_value<std::optional<T>>();
  std::vector<T> sized(1);
  std::vector<T> filled(1, value);
  std::vector<T> list{value};
  list.push_back(value);
  list.push_back(T(value));
  list.reserve(1);
  list.resize(1);
  list.assign(1, value);
  list.insert(list.end(), sized.begin(), sized.end());
  list.insert(list.end(), filled.cbegin(), filled.cend());
  list.erase(std::ranges::find(list, value), list.end());
  std::ranges::sort(list);
  const std::span<const T> view(list);
  std::ranges::copy(view.subspan(1), std::span<T>(list).begin());
}

template <class Key, class Value>
void use_map(const Key& key, const Value& value) {
  use_value<std::map<Key, Value>>();
  use_value<std::set<Key>>();
  std::map<Key, Value> map{{key, value}};
  map[key] = map[Key(key)];
  map.erase(key);
  std::set<Key> set{key};
  set.insert(key);
  set.erase(key);
}

template <class Json, class... Types>
void use_conversions(Json& json, Types... values) {
  ((json = values, json = std::as_const(values), json = Types(values)), ...);
  ((json = {{"", values}, {"", std::as_const(values)}, {"", Types(values)}}), ...);
  ((values = json.template get<Types>(), values = json.value("", values)), ...);
}

template <class Json>
void use_json(std::string& text) {
  use_value<Json>();
  auto json = Json::parse(text);
  json[text] = Json::parse(std::as_const(text));
  json["key"] = Json::parse(std::string_view(text));
  json.update(Json::object());
  json.push_back(Json::array());
  json.erase(text);
  for (const auto& item : std::as_const(json).items()) text = item.value().dump();
  use_conversions(json, text, json == json.at(text), 0, 0.0, std::size_t{}, std::int64_t{},
                  std::vector<std::string>{}, std::vector<double>{});
}

inline void use_standard_types(std::string& text) {
  use_containers_of("" + text + text + "" + ' ' + std::to_string(0));
  use_containers_of(std::string_view{});
  use_containers_of(std::byte{});
  use_containers_of(std::uint8_t{});
  use_containers_of(std::uint32_t{});
  use_containers_of(std::size_t{});
  use_containers_of(0.0F);
  use_containers_of(0.0);
  use_map(text, text);
  use_map(text, 0.0);
  use_map(std::size_t{}, std::size_t{});
  use_json<nlohmann::json>(text);
}

}  // namespace starling_precompiled
