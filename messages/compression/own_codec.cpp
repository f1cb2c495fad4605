#include "messages/compression/own_codec.hpp"

#include <algorithm>
#include <array>
#include <mutex>
#include <stdexcept>
#include <utility>

#include "messages/compression/chain.hpp"

namespace starling::messages {

namespace {

constexpr std::size_t numbers = 256 - own_codec_first;

struct registry {
  std::mutex turn;
  std::array<std::shared_ptr<const own_codec>, numbers> all{};
};
registry& known() {
  static registry one;
  return one;
}

/// FNV-1a of the name, folded: the same on every machine.
std::size_t codec_place(std::string_view name) {
  std::uint32_t hash = 2'166'136'261U;
  for (const char c : name) hash = (hash ^ static_cast<unsigned char>(c)) * 16'777'619U;
  return (hash ^ (hash >> 16U)) % numbers;
}

bool is_word(std::string_view name) {
  const auto fits = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
  };
  return !name.empty() && std::ranges::all_of(name, fits);
}

}  // namespace

void register_codec(own_codec codec) {
  const auto refuse = [&](const std::string& why) {
    throw std::invalid_argument("codec '" + codec.name + "': " + why);
  };
  if (!is_word(codec.name)) refuse("it is named with a-z, 0-9 and _");
  if (std::ranges::count(compression_registry, codec.name, &compression_entry::name) > 0) {
    refuse("there is one already");
  }
  const std::scoped_lock lock(known().turn);
  auto& place = known().all[codec_place(codec.name)];
  if (place && place->name != codec.name) {
    refuse("it has the number of '" + place->name + "': rename one of them");
  }
  place = std::make_shared<const own_codec>(std::move(codec));
}

std::shared_ptr<const own_codec> own_codec_of(byte_codec number) {
  const auto n = static_cast<std::size_t>(number);
  if (n < own_codec_first) return nullptr;
  const std::scoped_lock lock(known().turn);
  return known().all[n - own_codec_first];
}

byte_codec own_codec_number(std::string_view name) {
  const auto number = static_cast<byte_codec>(own_codec_first + codec_place(name));
  const auto codec = own_codec_of(number);
  return codec && codec->name == name ? number : byte_codec::none;
}

std::string own_codec_names() {
  std::string names;
  const std::scoped_lock lock(known().turn);
  for (const auto& codec : known().all) {
    if (codec) names += ", " + codec->name;
  }
  return names;
}

}  // namespace starling::messages
