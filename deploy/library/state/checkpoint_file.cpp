#include "deploy/library/state/checkpoint_file.hpp"

#include <algorithm>
#include <cstring>
#include <nlohmann/json.hpp>
#include <span>
#include <utility>

#include "deploy/library/state/changed_settings.hpp"
#include "deploy/report/figures/json_values.hpp"
#include "messages/types/content_hash.hpp"

namespace starling::deploy {

namespace {

using json = nlohmann::json;
using messages::failure;
using read_outcome = messages::result<actors::checkpoint, std::string>;

constexpr std::string_view first_format = "starling checkpoint 1";
constexpr std::string_view second_format = "starling checkpoint 2\n";
constexpr std::string_view begin = "starling checkpoint 3\n";
constexpr std::size_t hash_digits = 64;

/// From version 3 on the hash also covers the `first_line`, which names the version.
std::string hash_of(std::string_view bytes, std::string_view first_line = {}) {
  messages::content_hash hash;
  hash.add(std::as_bytes(std::span(first_line)));
  hash.add(std::as_bytes(std::span(bytes)));
  return hash.hex();
}

read_outcome refused(const char* why) {
  return failure{std::string(why)};
}
read_outcome damaged() {
  return refused("it is cut or damaged");
}

using parts = std::vector<std::vector<std::byte>>;

using piece_taker = std::function<bool(std::string_view)>;

class file_range final : public optimizers::state_file {
 public:
  file_range(std::shared_ptr<state_file> whole, std::size_t first, std::size_t bytes)
      : whole_(std::move(whole)), first_(first), size_(bytes) {}
  [[nodiscard]] std::size_t size() const override { return size_; }
  void append(std::span<const std::byte> /*bytes*/) override {
    throw std::logic_error("a checkpoint that was read cannot grow");
  }
  [[nodiscard]] bool read(std::size_t offset, std::span<std::byte> into) const override {
    return whole_->read(first_ + offset, into);
  }

 private:
  std::shared_ptr<state_file> whole_;
  std::size_t first_, size_;
};

bool for_each_piece(const optimizers::state_file& file, std::size_t from, const piece_taker& take) {
  std::string piece(std::size_t{1} << 20U, '\0');
  for (; from < file.size(); from += piece.size()) {
    piece.resize(std::min(piece.size(), file.size() - from));
    if (!file.read(from, std::as_writable_bytes(std::span(piece))) || !take(piece)) return false;
  }
  return true;
}

/// What follows the head: `bytes`, or else `file`, from `at` on.
struct unread_body {
  std::string_view bytes{};
  std::shared_ptr<optimizers::state_file> file{};
  std::size_t at = 0;
  std::size_t streamed_states = 0;

  [[nodiscard]] std::size_t size() const { return (file ? file->size() : bytes.size()) - at; }
};

/// Takes a part of that size off the body; false: it does not have it.
bool take_part(const json& size, unread_body& body, std::vector<std::byte>& out) {
  if (!size.is_number_unsigned() || size.get<std::uint64_t>() > body.size()) return false;
  out.resize(size.get<std::size_t>());
  const auto at = std::exchange(body.at, body.at + out.size());
  if (body.file) return body.file->read(at, out);
  if (!out.empty()) std::memcpy(out.data(), body.bytes.data() + at, out.size());
  return true;
}

bool take_states(const json& sizes, unread_body& body, actors::checkpoint& out) {
  if (!sizes.is_array()) return false;
  for (const auto& size : sizes) {
    const auto member = out.states.size();
    const bool stays = member < body.streamed_states && size.is_number_unsigned() &&
                       size > optimizers::state::in_memory_max && size <= body.size();
    // An empty state would mean that the member has saved nothing.
    if (!take_part(stays ? json(1U) : size, body, out.states.emplace_back())) return false;
    if (!stays) continue;
    const auto rest = size.get<std::size_t>() - 1;
    out.state_rests[member] = std::make_shared<file_range>(body.file, body.at, rest);
    body.at += rest;
  }
  return true;
}

bool take_parts(const json& sizes, unread_body& body, parts& out) {
  if (!sizes.is_array()) return false;
  for (const auto& size : sizes) {
    if (!take_part(size, body, out.emplace_back())) return false;
  }
  return true;
}

bool skip_files(const json& files, unread_body& body) {
  if (!files.is_array()) return files.is_null();
  for (const auto& one : files) {
    const json& size = json_member(one, "size");
    if (!size.is_number_unsigned() || size.get<std::uint64_t>() > body.size()) return false;
    body.at += size.get<std::size_t>();
  }
  return true;
}

/// What version 3 adds; each part may be missing.
bool take_additions(const json& head, unread_body& body, actors::checkpoint& out) {
  const json& extras = json_member(head, "extras");
  const json& progress = json_member(head, "progress");
  const json& snapshot = json_member(head, "snapshot");
  const json& host = json_member(head, "host");
  for (const auto& note : json_member(head, "notes").items()) {
    if (!note.value().is_string()) return false;
    out.notes[note.key()] = note.value().get<std::string>();
  }
  if (host.is_string()) out.host = host.get<std::string>();
  return (host.is_null() || host.is_string()) &&
         (extras.is_null() || take_parts(extras, body, out.extras)) &&
         (progress.is_null() || take_part(progress, body, out.progress)) &&
         (snapshot.is_null() || take_part(snapshot, body, out.snapshot)) &&
         skip_files(json_member(head, "files"), body);
}

json sizes_of(const parts& all) {
  json sizes = json::array();
  for (const auto& part : all) sizes.push_back(part.size());
  return sizes;
}

/// The parts that the head says to be in the body: all of it.
read_outcome states_of(const json& head, unread_body body, unsigned version) {
  const json& round = json_member(head, "round");
  if (!round.is_number_unsigned()) return damaged();
  actors::checkpoint out;
  out.round = {round.get<std::uint64_t>()};
  out.version = version;
  if (!take_states(json_member(head, "sizes"), body, out)) return damaged();
  const json& memories = json_member(head, "memories");
  if (!memories.is_null() && !take_parts(memories, body, out.memories)) return damaged();
  if (version >= 3 && !take_additions(head, body, out)) return damaged();
  return body.size() == 0 ? read_outcome(std::move(out)) : damaged();
}

/// Bytes that are not UTF-8, as a name in a table may have, become U+FFFD.
std::string checkpoint_json_text(const json& value) {
  return value.dump(-1, ' ', false, json::error_handler_t::replace);
}

/// False: `list` is there, and is no list of strings.
bool take_recorded_names(const json& list, std::vector<std::string>& out) {
  if (list.is_null()) return true;
  if (!list.is_array()) return false;
  for (const auto& name : list) {
    if (!name.is_string()) return false;
    out.push_back(name.get<std::string>());
  }
  return true;
}

/// Names are compared as they are written. `noun`: what one of them names.
std::string first_changed_name(const std::string& noun, const std::vector<std::string>& recorded,
                               const std::vector<std::string>& now) {
  const auto name_at = [](const std::vector<std::string>& names, std::size_t i) {
    if (names.empty()) return std::string("unnamed");
    return i < names.size() ? checkpoint_json_text(names[i]) : std::string("missing");
  };
  const auto count = std::max(recorded.size(), now.size());
  std::size_t at = 0;
  while (at < count && name_at(recorded, at) == name_at(now, at)) ++at;
  if (at == count) return {};
  return noun + ' ' + std::to_string(at + 1) + " is " + name_at(recorded, at) +
         " in the checkpoint and " + name_at(now, at) + " in the data";
}

/// Why a checkpoint with another identity cannot be resumed; empty: it can.
std::string changed_settings(const json& head, const swarm_names& swarm) {
  const json& lines = json_member(json_member(head, "notes"), "settings");
  const auto then =
      lines.is_string() ? actors::settings_in(lines.get<std::string>()) : swarm.settings;
  auto changed = actors::differing_keys(swarm.settings, then);
  if (swarm.may_be_adjusted) {
    if (json_member(head, "swarm") == swarm.before_adjustments(then)) return {};
    std::erase_if(changed, is_adjustable);
  }
  if (changed.empty()) {
    return "it belongs to another swarm, or its file has been changed since; resume with the "
           "model, data and settings of the run that wrote it, and with its --start-from if that "
           "named a pretrained model. In a private run, privacy.epsilon and rounds.max decide the "
           "noise, unless privacy.noise_multiplier is set";
  }
  const auto is_sites = [](const std::string& key) {
    return key == "hosts.list" || key == "swarm.nodes";
  };
  const bool on_hosts = then.contains("hosts.list") && swarm.settings.contains("hosts.list");
  if (swarm.sites_may_differ && on_hosts && std::ranges::all_of(changed, is_sites)) return {};
  return "it belongs to another swarm, which differs in " +
         actors::describe_differences(changed, swarm.settings, then, "in the checkpoint") +
         "; resume with those settings, or begin a new run with --start-from";
}

/// The head, up to the first line end, and whose swarm it is.
read_outcome read_parts(std::string_view bytes, unsigned version, const swarm_names& swarm,
                        data_names* recorded, unread_body body = {}) {
  const bool first = version == 1;
  const auto end = bytes.find('\n');
  if (end == std::string_view::npos) return refused("it is not a checkpoint");
  const json head = json::parse(bytes.substr(0, end), nullptr, false);
  body.bytes = bytes.substr(end + 1);
  if (!head.is_object() || (first && json_member(head, "format") != first_format)) {
    return refused("it is not a checkpoint");
  }
  if (!swarm.all_may_differ && json_member(head, "swarm") != (first ? swarm.first : swarm.now)) {
    if (auto why = changed_settings(head, swarm); !why.empty()) return failure{std::move(why)};
  }
  if (first && json_member(head, "hash") != hash_of(body.bytes)) return damaged();
  data_names names;
  if (!take_recorded_names(json_member(head, "inputs"), names.inputs) ||
      !take_recorded_names(json_member(head, "classes"), names.classes)) {
    return damaged();
  }
  if (recorded != nullptr) *recorded = std::move(names);
  return states_of(head, body, version);
}

}  // namespace

std::string difference_in_names(const data_names& recorded, const data_names& now) {
  if (recorded.empty()) return {};
  auto changed = first_changed_name("input", recorded.inputs, now.inputs);
  if (changed.empty()) changed = first_changed_name("class", recorded.classes, now.classes);
  if (changed.empty()) return {};
  return changed +
         "; resume with the same columns, in the same order, and the same classes, or start a new "
         "run";
}

std::string difference_in_experience(const data_names& recorded, const data_names& now) {
  if (recorded.inputs.empty()) return {};
  const auto before = checkpoint_json_text(recorded.inputs.front());
  const auto current = checkpoint_json_text(now.inputs.front());
  const std::string advice = "; resume with the same, or begin a new run with --start-from";
  if (before != current) return "the checkpoint is for " + before + ", not for " + current + advice;
  if (recorded.inputs.back() == now.inputs.back()) return {};
  return "strategy.episodes holds other episodes than when the checkpoint was written" + advice;
}

std::string checkpoint_bytes(const actors::checkpoint& what, std::string_view swarm,
                             const data_names& names, const checkpoint_files& files) {
  std::string out;
  const auto append = [&out](std::string_view piece) {
    out += piece;
    return true;
  };
  if (!stream_checkpoint(what, swarm, names, append, files))
    throw std::runtime_error("a saved state cannot be read");
  return out;
}

bool stream_checkpoint(const actors::checkpoint& what, std::string_view swarm,
                       const data_names& names, const std::function<bool(std::string_view)>& take,
                       const checkpoint_files& files) {
  json head = {{"swarm", swarm}, {"round", what.round.value}, {"sizes", sizes_of(what.states)}};
  if (!what.memories.empty()) head["memories"] = sizes_of(what.memories);
  if (!what.extras.empty()) head["extras"] = sizes_of(what.extras);
  if (!what.progress.empty()) head["progress"] = what.progress.size();
  if (!what.snapshot.empty()) head["snapshot"] = what.snapshot.size();
  if (!what.notes.empty()) head["notes"] = what.notes;
  if (!what.host.empty()) head["host"] = what.host;
  if (!names.inputs.empty()) head["inputs"] = names.inputs;
  if (!names.classes.empty()) head["classes"] = names.classes;
  for (const auto& [name, content] : files) {
    json entry{{"name", name}, {"size", content.size()}};
    if (!name.ends_with(".safetensors")) entry["hash"] = hash_of(content);
    head["files"].push_back(std::move(entry));
  }
  for (const auto& [member, rest] : what.state_rests)
    head["sizes"][member] = what.states[member].size() + rest->size();
  const auto line = '\n' + checkpoint_json_text(head) + '\n';
  const auto after_hash = [&](const piece_taker& to) {
    const auto pass = [&to](const std::vector<std::byte>& part) {
      return to({reinterpret_cast<const char*>(part.data()), part.size()});
    };
    if (!to(line)) return false;
    for (std::size_t i = 0; i < what.states.size(); ++i) {
      const auto rest = what.rest_of(i);
      if (!pass(what.states[i]) || (rest && !for_each_piece(*rest, 0, to))) return false;
    }
    return std::ranges::all_of(what.memories, pass) && std::ranges::all_of(what.extras, pass) &&
           pass(what.progress) && pass(what.snapshot) &&
           std::ranges::all_of(files, [&to](const auto& file) { return to(file.second); });
  };
  messages::content_hash hash;
  const auto add = [&hash](std::string_view piece) {
    hash.add(std::as_bytes(std::span(piece)));
    return true;
  };
  return add(begin) && after_hash(add) && take(std::string(begin) + hash.hex()) && after_hash(take);
}

std::optional<read_outcome> read_streamed_checkpoint(
    const std::shared_ptr<optimizers::state_file>& file, std::size_t nodes,
    const swarm_names& swarm, data_names* recorded) {
  constexpr std::size_t head_bytes_max = std::size_t{1} << 28U;
  std::string start(begin.size() + hash_digits + 1, '\0');
  if (!file->read(0, std::as_writable_bytes(std::span(start))) || !start.starts_with(begin))
    return std::nullopt;
  messages::content_hash hash;
  hash.add(std::as_bytes(std::span(begin)));
  hash.add(std::as_bytes(std::span(start).last(1)));
  std::string head;
  const bool is_read = for_each_piece(*file, start.size(), [&](std::string_view piece) {
    hash.add(std::as_bytes(std::span(piece)));
    if (!head.ends_with('\n'))
      head += piece.substr(0, std::min(piece.find('\n'), piece.size()) + 1);
    return head.size() <= head_bytes_max;
  });
  if (!is_read || start.substr(begin.size()) != hash.hex() + '\n') return damaged();
  return read_parts(head, 3, swarm, recorded, {{}, file, start.size() + head.size(), nodes});
}

read_outcome read_checkpoint(std::string_view bytes, const swarm_names& swarm,
                             data_names* recorded) {
  const bool second = bytes.starts_with(second_format);
  if (!second && !bytes.starts_with(begin)) {
    if (!bytes.starts_with("starling checkpoint ")) {
      return read_parts(bytes, 1, swarm, recorded);
    }
    return refused("it is damaged, or of a later version of Starling");
  }
  bytes.remove_prefix(begin.size());
  if (bytes.size() <= hash_digits) return damaged();
  const auto hashed = bytes.substr(hash_digits);
  if (bytes.substr(0, hash_digits) != hash_of(hashed, second ? "" : begin) ||
      !hashed.starts_with('\n'))
    return damaged();
  return read_parts(hashed.substr(1), second ? 2 : 3, swarm, recorded);
}

}  // namespace starling::deploy
