// The snapshot of a part, as docs/reference/programs/engine.md describes it.

#include <algorithm>
#include <array>
#include <utility>

#include "actors/program/part/part_state.hpp"
#include "actors/program/roles/saved_values.hpp"
#include "messages/types/content_hash.hpp"

namespace starling::programs {

namespace {

constexpr std::array<char, 8> part_snapshot_magic{'S', 'T', 'R', 'L', 'P', 'A', 'R', 'T'};
constexpr std::uint32_t part_snapshot_version = 1;
constexpr std::size_t part_checksum_bytes = 32;

std::array<std::byte, part_checksum_bytes> checksum_of_snapshot(std::span<const std::byte> bytes) {
  messages::content_hash hash;
  hash.add(bytes);
  return hash.digest();
}

/// Returns why what was read does not belong to this part.
std::optional<std::string> exchange_snapshot_header(optimizers::state& saved,
                                                    const std::string& identity) {
  auto magic = part_snapshot_magic;
  auto version = part_snapshot_version;
  auto stored = identity;
  saved.exchange(magic);
  exchange_values(saved, version, stored);
  if (magic != part_snapshot_magic) return "it is not a snapshot of a part";
  if (version != part_snapshot_version) {
    return "the snapshot has format version " + std::to_string(version) +
           "; this release reads version " + std::to_string(part_snapshot_version);
  }
  if (stored == identity) return std::nullopt;
  return "the snapshot belongs to another program, peer, roster, seed, smallest cell or settings";
}

void exchange_outgoing(optimizers::state& saved, part_state& state) {
  state.outgoing.resize(exchange_count(saved, state.outgoing.size(), 8));
  for (auto& message : state.outgoing) {
    auto receiver = message.to.value;
    auto bytes = encode_message(message);
    saved.exchange(receiver);
    bytes.resize(exchange_count(saved, bytes.size()));
    saved.exchange(bytes);
    auto decoded = decode_message(bytes);
    if (!decoded) return saved.refuse();
    message = std::move(*decoded);
    message.from = state.directory.me;
    message.to = {receiver};
  }
}

}  // namespace

bool part_state::exchange_steps(optimizers::state& saved) {
  inbox_bytes = 0;
  for (std::size_t position = 0; position < steps.size(); ++position) {
    auto& state = steps[position];
    exchange_values(saved, state.done, state.active, state.counter, state.inbox);
    if (state.control) state.control->exchange(saved);
    const auto& step = plan.steps[position];
    if (state.active > step.bodies.size()) return false;
    for (const auto& iteration : state.inbox) {
      for (const auto& [key, waiting] : iteration.second) {
        if (!fits(step, key % bundle_values_max, waiting)) return false;
        inbox_bytes += inbox_bytes_of(waiting);
      }
    }
  }
  return true;
}

bool part_state::exchange(optimizers::state& saved) {
  for (std::size_t position = 0; position < held.size(); ++position) {
    const auto& entry = plan.entries[position];
    if (entry.constant != nullptr) continue;
    bool is_held = held[position] != nullptr;
    exchange_values(saved, unread[position], is_held);
    if (!is_held) continue;
    auto numbers = saved.reading() ? tensor{} : *held[position];
    exchange_value(saved, numbers);
    if (!conforms(numbers, *entry.type, sites())) return false;
    if (saved.reading()) held[position] = std::make_shared<const tensor>(std::move(numbers));
  }
  if (!exchange_steps(saved)) return false;
  saved.exchange(scope.now);
  saved.exchange(last_progress);
  saved.exchange(counters);
  saved.exchange(directory.alive);
  exchange_values(saved, scope.events, scope.counts, scope.peer_entries, scope.stopped, outputs,
                  rows, operations, stop_received, finished);
  exchange_outgoing(saved, *this);
  return std::ranges::all_of(components,
                             [&](auto& entry) { return entry.second->exchange(saved); });
}

std::optional<std::vector<std::byte>> part::snapshot() {
  optimizers::state saved;
  if (state_->failure || exchange_snapshot_header(saved, state_->identity) ||
      !state_->exchange(saved)) {
    return std::nullopt;
  }
  auto checksum = checksum_of_snapshot(saved.written());
  saved.exchange(checksum);
  return saved.written();
}

std::optional<std::string> part::restore(std::span<const std::byte> snapshot) {
  const auto contents =
      snapshot.first(snapshot.size() - std::min(snapshot.size(), part_checksum_bytes));
  optimizers::state saved(std::vector<std::byte>(contents.begin(), contents.end()));
  std::optional<std::string> rejected;
  if (state_->origin) {
    rejected = "a part can only be restored before its first poll";
  } else if (!std::ranges::equal(snapshot.subspan(contents.size()),
                                 checksum_of_snapshot(contents))) {
    rejected = "the snapshot is damaged: its checksum differs";
  } else {
    rejected = exchange_snapshot_header(saved, state_->identity);
  }
  if (!rejected && (!state_->exchange(saved) || saved.broken())) {
    rejected = "the snapshot does not fit the part: its table or a component has changed";
  }
  if (rejected) state_->failure = {part_failure::reason::computation, *rejected, *rejected};
  return rejected;
}

}  // namespace starling::programs
