#include "actors/network/host/bulk/bulk_tensor.hpp"

#include <algorithm>
#include <tuple>
#include <type_traits>
#include <variant>

#include "messages/types/blake3.hpp"

namespace starling::actors {

messages::tensor* tensor_of(messages::content& what) {
  messages::tensor* found = nullptr;
  const auto look_at = [&found]<class Field>(Field& field) {
    if constexpr (std::is_same_v<Field, messages::tensor>) found = &field;
  };
  std::visit(
      [&look_at]<class Message>(Message& message) {
        std::apply([&look_at](auto&... field) { (look_at(field), ...); }, Message::fields(message));
      },
      what);
  return found;
}

messages::shared_bytes view_of(const messages::tensor& whole) {
  return {whole, 0, whole.bytes().size()};
}

std::span<std::byte> writable_bytes(messages::tensor& whole) {
  if (whole.precision() == messages::precision::float64) {
    return std::as_writable_bytes(whole.mutate_doubles());
  }
  return std::as_writable_bytes(whole.mutate());
}

messages::shared_bytes chunk_of(const messages::shared_bytes& bytes, std::size_t i) {
  return bytes.part(i * messages::chunk_max, chunk_of(bytes.bytes(), i).size());
}

std::span<const std::byte> chunk_of(std::span<const std::byte> bytes, std::size_t i) {
  const auto rest = bytes.subspan(i * messages::chunk_max);
  return rest.first(std::min(rest.size(), messages::chunk_max));
}

messages::chunk_name name_of(std::span<const std::byte> chunk) {
  return {messages::blake3(chunk)};
}

std::vector<messages::chunk_name> names_of(std::span<const std::byte> bytes) {
  std::vector<messages::chunk_name> names;
  for (std::size_t i = 0; i < chunks_of(bytes.size()); ++i) {
    names.push_back(name_of(chunk_of(bytes, i)));
  }
  return names;
}

std::vector<messages::chunk_name> chunk_names(const messages::tensor& whole) {
  std::vector<messages::chunk_name> names;
  for (const auto& hash : whole.chunk_hashes()) names.push_back({hash});
  return names;
}

void assume_names(const messages::tensor& whole, std::span<const messages::chunk_name> names) {
  std::vector<messages::tensor::hash> hashes;
  for (const auto& name : names) hashes.push_back(name.value);
  whole.assume_chunk_hashes(hashes);
}

}  // namespace starling::actors
