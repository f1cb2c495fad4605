#include "messages/audit/signed_note.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include <sodium/crypto_hash_sha256.h>

#include "messages/text/base64.hpp"

namespace starling::messages {

namespace {

constexpr std::string_view signature_line_start = "\u2014 ";
constexpr char log_key_type = 0x01;
constexpr char cosigner_key_type = 0x04;
constexpr std::size_t key_id_bytes = 4;
constexpr std::size_t timestamp_bytes = 8;

std::string_view as_chars(std::span<const std::byte> bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

std::string key_id(const std::string& name, char type, const verification_key& key) {
  const auto input = name + '\n' + type + std::string(as_chars(key.bytes()));
  std::array<std::byte, crypto_hash_sha256_BYTES> hash{};
  crypto_hash_sha256(sodium_output(hash), sodium_bytes(text_bytes(input)), input.size());
  return std::string(as_chars(hash).substr(0, key_id_bytes));
}

std::string cosigner_name(const verification_key& key) {
  return "starling/" + to_hex(peer_id_of(key).bytes());
}

std::string note_body(const signed_note& note) {
  return note.origin + '\n' + std::to_string(note.head.size) + '\n' +
         encode_base64(note.head.root.bytes()) + '\n';
}

std::string cosigned_text(const signed_note& note, std::uint64_t time) {
  return "cosignature/v1\ntime " + std::to_string(time) + '\n' + note_body(note);
}

/// What follows the key ID in the line of this key; empty where there is no such line.
std::string_view signature_of_key(const signed_note& note, const std::string& name, char type,
                                  const verification_key& key) {
  const auto id = key_id(name, type, key);
  for (const auto& line : note.signatures) {
    if (line.name == name && line.bytes.starts_with(id)) {
      return std::string_view(line.bytes).substr(key_id_bytes);
    }
  }
  return {};
}

bool verify_text(const verification_key& key, std::string_view text, std::string_view bytes) {
  const auto made = signature::from(text_bytes(bytes));
  return made && verify(key, text_bytes(text), *made);
}

bool is_key_name(std::string_view name) {
  return !name.empty() &&
         std::ranges::all_of(name, [](char c) { return c > ' ' && c <= '~' && c != '+'; });
}

/// Removes the text up to and including the first `end` from `text`, and returns it without `end`.
std::string_view take_until(std::string_view& text, char end) {
  const auto part = text.substr(0, text.find(end));
  text.remove_prefix(std::min(part.size() + 1, text.size()));
  return part;
}

}  // namespace

std::string to_text(const signed_note& note) {
  auto text = note_body(note) + '\n';
  for (const auto& line : note.signatures) {
    text += signature_line_start;
    text += line.name + ' ' + encode_base64(text_bytes(line.bytes)) + '\n';
  }
  return text;
}

std::optional<signed_note> parse_note(std::string_view text) {
  if (text.size() > note_bytes_max) return std::nullopt;
  auto rest = text;
  signed_note note;
  note.origin = take_until(rest, '\n');
  const auto size = take_until(rest, '\n');
  std::from_chars(size.data(), size.data() + size.size(), note.head.size);
  const auto root_bytes = decode_base64(take_until(rest, '\n')).value_or("");
  const auto root = merkle_hash::from(text_bytes(root_bytes));
  if (!root || !is_key_name(note.origin)) return std::nullopt;
  note.head.root = *root;
  take_until(rest, '\n');
  while (rest.starts_with(signature_line_start) && note.signatures.size() < note_signatures_max) {
    rest.remove_prefix(signature_line_start.size());
    const auto name = take_until(rest, ' ');
    auto bytes = decode_base64(take_until(rest, '\n'));
    if (!is_key_name(name) || !bytes || bytes->size() <= key_id_bytes) return std::nullopt;
    note.signatures.push_back({std::string(name), *std::move(bytes)});
  }
  if (note.signatures.empty() || to_text(note) != text) return std::nullopt;
  return note;
}

signed_note sign_head(std::string origin, const tree_head& head, const signing_pair& by) {
  signed_note note{std::move(origin), head};
  const auto made = by.sign(text_bytes(note_body(note)));
  note.signatures.push_back({note.origin, key_id(note.origin, log_key_type, by.public_key())});
  note.signatures.back().bytes += as_chars(made.bytes());
  return note;
}

bool is_signed_by(const signed_note& note, const verification_key& key) {
  return verify_text(key, note_body(note), signature_of_key(note, note.origin, log_key_type, key));
}

note_signature cosign(const signed_note& note, std::uint64_t time, const signing_pair& by) {
  note_signature line{cosigner_name(by.public_key()), {}};
  line.bytes = key_id(line.name, cosigner_key_type, by.public_key());
  for (auto left = timestamp_bytes; left > 0; --left) {
    line.bytes += static_cast<char>(time >> (8 * (left - 1)));
  }
  const auto made = by.sign(text_bytes(cosigned_text(note, time)));
  line.bytes += as_chars(made.bytes());
  return line;
}

std::optional<std::uint64_t> cosigned_at(const signed_note& note, const verification_key& key) {
  const auto bytes = signature_of_key(note, cosigner_name(key), cosigner_key_type, key);
  if (bytes.size() < timestamp_bytes) return std::nullopt;
  std::uint64_t time = 0;
  for (const char byte : bytes.substr(0, timestamp_bytes)) {
    time = time << 8U | static_cast<unsigned char>(byte);
  }
  const bool valid = time >> 63U == 0 &&
                     verify_text(key, cosigned_text(note, time), bytes.substr(timestamp_bytes));
  return valid ? std::optional(time) : std::nullopt;
}

bool proves_fork(const signed_note& one, const signed_note& other, const verification_key& key) {
  return one.origin == other.origin && one.head.size == other.head.size &&
         one.head.root != other.head.root && is_signed_by(one, key) && is_signed_by(other, key);
}

}  // namespace starling::messages
