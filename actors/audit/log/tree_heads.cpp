#include "actors/audit/log/tree_heads.hpp"

#include <algorithm>
#include <stdexcept>

#include <nlohmann/json.hpp>

namespace starling::actors {

namespace {

constexpr const char* tree_heads_format = "starling/tree-heads/1";

nlohmann::json json_of_note(const keyed_note& one) {
  return {{"key", messages::to_hex(one.key.bytes())}, {"note", to_text(one.note)}};
}

messages::signed_note note_in(const nlohmann::json& object, const char* name) {
  auto note = messages::parse_note(object.at(name).get<std::string>());
  if (!note) throw std::invalid_argument("it has a malformed tree head");
  return *std::move(note);
}

keyed_note keyed_note_in(const nlohmann::json& object) {
  const auto key =
      messages::octets_from_hex<messages::verification_key>(object.at("key").get<std::string>());
  if (!key) throw std::invalid_argument("it has a malformed key");
  return {*key, note_in(object, "note")};
}

const nlohmann::json& list_in(const nlohmann::json& object, const char* name) {
  const auto& list = object.at(name);
  if (!list.is_array() || list.size() > tree_heads_max) {
    throw std::invalid_argument(std::string(name) + " is not a list of at most 4,096 entries");
  }
  return list;
}

bool signatures_hold(const tree_heads& heads) {
  const auto signed_by_key = [](const keyed_note& one) { return is_signed_by(one.note, one.key); };
  const auto cosigned_by_key = [&own = heads.own](const keyed_note& one) {
    return one.note.origin == own.note.origin && is_signed_by(one.note, own.key) &&
           cosigned_at(one.note, one.key);
  };
  const auto proven = [](const fork_proof& one) {
    return proves_fork(one.first, one.second, one.key);
  };
  return signed_by_key(heads.own) && std::ranges::all_of(heads.cosigned, cosigned_by_key) &&
         std::ranges::all_of(heads.witnessed, signed_by_key) &&
         std::ranges::all_of(heads.forks, proven);
}

}  // namespace

std::string origin_prefix(const messages::verification_key& key) {
  return "starling/" + messages::to_hex(messages::peer_id_of(key).bytes()) + '/';
}

std::string to_json(const tree_heads& heads) {
  const auto none = nlohmann::json::array();
  nlohmann::json out = {{"format", tree_heads_format},
                        {"own", json_of_note(heads.own)},
                        {"cosigned", none},
                        {"witnessed", none},
                        {"forks", none}};
  for (const auto& one : heads.cosigned) out["cosigned"].push_back(json_of_note(one));
  for (const auto& one : heads.witnessed) out["witnessed"].push_back(json_of_note(one));
  for (const auto& one : heads.forks) {
    auto entry = json_of_note({one.key, one.first});
    entry["conflicting_note"] = to_text(one.second);
    out["forks"].push_back(std::move(entry));
  }
  return out.dump(1) + '\n';
}

messages::result<tree_heads, std::string> parse_tree_heads(std::string_view text) {
  if (text.size() > tree_heads_bytes_max) return messages::failure{"it is larger than 16 MiB"};
  tree_heads heads;
  try {
    const auto all = nlohmann::json::parse(text);
    if (all.at("format") != tree_heads_format) {
      return messages::failure{std::string("its format is not ") + tree_heads_format};
    }
    heads.own = keyed_note_in(all.at("own"));
    for (const auto& one : list_in(all, "cosigned")) heads.cosigned.push_back(keyed_note_in(one));
    for (const auto& one : list_in(all, "witnessed")) heads.witnessed.push_back(keyed_note_in(one));
    for (const auto& one : list_in(all, "forks")) {
      auto first = keyed_note_in(one);
      heads.forks.push_back({first.key, std::move(first.note), note_in(one, "conflicting_note")});
    }
  } catch (const nlohmann::json::exception&) {
    return messages::failure{"it is not a list of tree heads"};
  } catch (const std::invalid_argument& e) {
    return messages::failure{std::string(e.what())};
  }
  if (!signatures_hold(heads)) return messages::failure{"a signature in it is invalid"};
  return heads;
}

}  // namespace starling::actors
