#pragma once

#include "actors/edge/agent/agent_device.hpp"

// An agent's model and session in a board's storage. The records are in docs/protocols/radio.md.

namespace starling::actors {

/// A save writes the model's slot that does not hold the latest, so a power cut leaves that one.
/// A session is erased before it is used, so no state of its counters is ever used twice.
///
/// `Storage` has `bool read(slot, offset, span<byte>)` and `bool write(slot, offset, span<const
/// byte>)`. A slot is written in ascending order from offset 0.
template <class Storage>
class agent_store {
 public:
  agent_store(Storage storage, messages::agent_address owner) : storage_(storage), owner_(owner) {}

  /// False if there is no model, or the storage has failed.
  bool save_model(const agent& member) {
    const auto model = std::as_bytes(member.whole_model());
    if (model.empty()) return false;
    const auto latest = latest_model();
    const auto& net = member.whole_shape();
    const auto narrow = [](std::size_t n) { return static_cast<std::uint8_t>(n); };
    model_record head{.owner = owner_,
                      .generation = latest ? latest->head.generation + 1 : 1,
                      .inputs = narrow(net.inputs),
                      .hidden = narrow(net.hidden),
                      .classes = narrow(net.classes)};
    head.crc = ~crc_of(model, crc_of(checked_bytes(head)));
    const unsigned slot = latest ? 1 - latest->slot : 0;
    if (!storage_.write(slot, 0, bytes_of(head)) || !storage_.write(slot, sizeof head, model))
      return false;
    const auto written = model_in(slot);
    return written && written->head.crc == head.crc;
  }

  /// Into an agent that has none. False if no slot holds a whole one that fits.
  bool restore_model(agent& member) {
    const auto latest = latest_model();
    return latest && member.load_model(latest->head.shape(), [&](std::span<std::byte> model) {
      return storage_.read(latest->slot, sizeof latest->head, model) &&
             ~crc_of(model, crc_of(checked_bytes(latest->head))) == latest->head.crc;
    });
  }

  /// After `save_model` of the same agent.
  bool save_session(const saved_session& session, const agent& member) {
    session_record record{.owner = owner_,
                          .model_checksum = messages::model_checksum(member.whole_model()),
                          .content = session};
    record.crc = ~crc_of(checked_bytes(record));
    return storage_.write(session_slot, 0, bytes_of(record)) && stored_session();
  }

  /// After `restore_model`. None unless the storage is known to have lost it.
  std::optional<saved_session> take_session(const agent& member) {
    const auto record = stored_session();
    if (!record) return std::nullopt;
    constexpr decltype(record->magic) erased{};
    auto found = record->magic;
    if (!storage_.write(session_slot, 0, bytes_of(erased)) ||
        !storage_.read(session_slot, 0, bytes_of(found)) || found != erased ||
        record->model_checksum != messages::model_checksum(member.whole_model()))
      return std::nullopt;
    return record->content;
  }

 private:
  static constexpr unsigned session_slot = 2;

  /// The parameters follow.
  struct model_record {
    std::array<char, 4> magic{'S', 'A', 'M', '1'};
    messages::agent_address owner{};
    std::uint32_t generation = 0;
    std::uint8_t inputs = 0, hidden = 0, classes = 0, unused = 0;
    std::uint32_t crc = 0;  ///< Of what is above, and of the parameters.

    [[nodiscard]] optimizers::small_mlp shape() const { return {inputs, hidden, classes}; }
  };
  struct session_record {
    std::array<char, 4> magic{'S', 'A', 'S', '1'};
    messages::agent_address owner{};
    std::uint32_t model_checksum = 0;
    saved_session content{};
    std::uint32_t crc = 0;
  };
  static_assert(sizeof(model_record) == 20 && sizeof(session_record) == 232);
  struct stored_model {
    unsigned slot;
    model_record head;
  };

  static auto bytes_of(auto& record) {
    if constexpr (std::is_const_v<std::remove_reference_t<decltype(record)>>) {
      return std::as_bytes(std::span(&record, 1));
    } else {
      return std::as_writable_bytes(std::span(&record, 1));
    }
  }
  static std::span<const std::byte> checked_bytes(const auto& record) {
    return bytes_of(record).first(sizeof record - sizeof record.crc);
  }
  static std::uint32_t crc_of(std::span<const std::byte> bytes, std::uint32_t crc = ~0U) {
    for (const std::byte next : bytes) crc = transports::crc32_step(crc, next);
    return crc;
  }

  std::optional<stored_model> model_in(unsigned slot) {
    model_record head;
    if (!storage_.read(slot, 0, bytes_of(head)) || head.magic != model_record().magic ||
        head.owner != owner_ || !head.shape().fits())
      return std::nullopt;
    auto crc = crc_of(checked_bytes(head));
    std::array<std::byte, 256> buffer;
    const auto size = head.shape().dimension() * sizeof(messages::q20);
    for (std::size_t at = 0; at < size; at += buffer.size()) {
      const auto piece = std::span(buffer).first(std::min(buffer.size(), size - at));
      if (!storage_.read(slot, sizeof head + at, piece)) return std::nullopt;
      crc = crc_of(piece, crc);
    }
    if (~crc != head.crc) return std::nullopt;
    return stored_model{slot, head};
  }

  std::optional<stored_model> latest_model() {
    const auto first = model_in(0);
    const auto second = model_in(1);
    return second && (!first || second->head.generation > first->head.generation) ? second : first;
  }

  std::optional<session_record> stored_session() {
    session_record record;
    if (!storage_.read(session_slot, 0, bytes_of(record)) ||
        record.magic != session_record().magic || record.owner != owner_ ||
        record.crc != ~crc_of(checked_bytes(record)))
      return std::nullopt;
    return record;
  }

  Storage storage_;
  messages::agent_address owner_;
};

}  // namespace starling::actors
