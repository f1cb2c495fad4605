// A C++ agent for the tests in this folder. It answers each line [CALL, ARGUMENT…] with one of
// JSON, and names its calls and results as the agent in JavaScript does.
//
// Usage: remote_agent '{"url": …, "ticket": …, "folder": …, "byzantine": …}', all optional.
#include <iostream>
#include <map>
#include <string>

#include <nlohmann/json.hpp>

#include "actors/knowledge/gun/sea_driver.hpp"
#include "deploy/library/agents/agent.hpp"

namespace {

using json = nlohmann::json;
using text = std::string;
namespace knowledge = starling::knowledge;
namespace messages = starling::messages;

json best(const starling::agent& me, const text& state) {
  const auto found = me.best(state);
  if (!found) return nullptr;
  return {{"action", found->action},   {"value", found->value},   {"confidence", found->confidence},
          {"authors", found->authors}, {"reward", found->reward}, {"visits", found->visits}};
}

json recall(const starling::agent& me, const json& call) {
  auto all = json::array();
  const auto per_author_max = call.size() > 3 ? call[3].value("perAuthorMax", 0UL) : 0;
  for (const auto& found : me.recall(call[1].get<text>(), call[2].get<std::size_t>(),
                                     {.per_author_max = per_author_max})) {
    all.push_back({{"text", found.text},
                   {"cosine", found.cosine},
                   {"author", messages::to_hex(found.author.bytes())}});
  }
  return all;
}

knowledge::field_value field_value_of(const json& value) {
  if (value.is_boolean()) return value.get<bool>();
  if (value.is_number()) return value.get<double>();
  if (value.is_string()) return value.get<text>();
  if (value.is_object()) return knowledge::node_link{value.at("#").get<text>()};
  return {};
}

json fields(const starling::agent& me, const text& node) {
  auto all = json::object();
  for (const auto& field : me.graph(node).get())
    all[field.first] = json::parse(knowledge::to_json(field.second));
  return all;
}

json merge(starling::agent& me, const text& hex) {
  std::vector<std::byte> bytes(hex.size() / 2);
  if (!messages::from_hex(hex, bytes)) throw std::invalid_argument("not hexadecimal");
  const auto counts = me.merge(bytes);
  return {{"added", counts.added},
          {"changed", counts.changed},
          {"known", counts.known},
          {"rejected", counts.rejected}};
}

json stats(const starling::agent& me) {
  const auto all = me.stats();
  return {{"authors", all.authors},   {"patterns", all.patterns}, {"visits", all.visits},
          {"memories", all.memories}, {"nodes", all.nodes},       {"fields", all.fields},
          {"batches", all.batches},   {"banned", all.banned},     {"connected", all.connected}};
}

json answer(starling::agent& me, const json& call) {
  const auto at = [&](std::size_t i) { return i < call.size() ? call[i].get<text>() : ""; };
  const text name = at(0);
  if (name == "forget") {
    me.forget({messages::octets_from_hex<starling::memory_id>(at(1)).value()});
    return nullptr;
  }
  if (name == "id") return messages::to_hex(me.id().bytes());
  if (name == "best") return best(me, at(1));
  if (name == "remember") return messages::to_hex(me.remember(at(1)).bytes());
  if (name == "recall") return recall(me, call);
  if (name == "fields") return fields(me, at(1));
  if (name == "stats") return stats(me);
  if (name == "sync") return me.sync();
  if (name == "export") return messages::to_hex(me.export_state());
  if (name == "merge") return merge(me, at(1));
  if (name == "seaEncrypt") return knowledge::sea_encrypt(at(1), at(2)).value();
  if (name == "seaDecrypt") return knowledge::sea_decrypt(at(1), at(2)).value();
  if (name == "learn") {
    me.learn(at(1), at(2), call.at(3).get<double>(), at(4));
  } else if (name == "put") {
    me.graph(at(1)).put(at(2), field_value_of(call.at(3)));
  } else {
    throw std::invalid_argument("unknown call: " + name);
  }
  return nullptr;
}

}  // namespace

int main(int argc, char** argv) try {
  const auto given = json::parse(argc > 1 ? argv[1] : "{}");
  knowledge::agent_options options{.ticket = given.value("ticket", ""),
                                   .folder = given.value("folder", "")};
  if (given.contains("byzantine")) options.byzantine = given["byzantine"].get<std::size_t>();
  auto me = given.contains("url") ? starling::agent::join(given.value("url", ""), options)
                                  : starling::agent(options);
  for (text line; std::getline(std::cin, line);)
    std::cout << answer(me, json::parse(line)) << '\n' << std::flush;
  return 0;
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
