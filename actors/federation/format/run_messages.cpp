#include "actors/federation/format/run_messages.hpp"

#include <algorithm>

#include "messages/text/hexadecimal.hpp"

namespace starling::actors::federation {

namespace {

constexpr std::array run_state_names{"waiting", "running", "finished",
                                     "failed",  "denied",  "stopped"};
constexpr std::array site_state_names{"",        "pending", "denied",   "ready",
                                      "running", "failed",  "finished", "stopped"};

template <class State, class Names>
State state_named(const json& text, const Names& all) {
  const auto found = std::ranges::find(all, text.get<std::string>());
  require(found != all.end(), "a run has an unknown state");
  return static_cast<State>(found - all.begin());
}

json wire_form(const roster_message& one) {
  return {{"roster", one.documents.back()},
          {"unmerged", std::vector(one.documents.begin(), one.documents.end() - 1)}};
}
json wire_form(const spending_message& one) {
  return {{"spending", one.documents}};
}
json wire_form(const welcome_message& one) {
  return {{"active", one.active},
          {"worker", one.worker},
          {"protocol", one.protocol},
          {"record_head", one.record_head}};
}
json wire_form(const run_order& one) {
  return {{"order", one}};
}
json wire_form(const link_message& one) {
  return {{"run", one.run}, {"link", one.link}};
}
json wire_form(const wanted_message& one) {
  return {{"wanted", one.runs}, {"receipts", one.receipts}};
}
json wire_form(const site_offer& one) {
  return {{"offer", one}};
}
json wire_form(const run_status& one) {
  return {{"status", one}};
}
json wire_form(const finished_message& one) {
  return {{"finished", one.runs}, {"others", one.others}, {"deleted", one.deleted}};
}
json wire_form(const receipt_message& one) {
  return {{"receipt", one.receipt}, {"request", one.request}};
}
json wire_form(const deletion_message& one) {
  return {{"deletion", one.document}};
}
json wire_form(const recovered_message& one) {
  return {{"recovered", one.status}, {"plan", one.plan}};
}

roster_message rosters_in(const json& message) {
  roster_message found{message.value("unmerged", std::vector<json>())};
  require(found.documents.size() <= 32, "a message has at most 33 rosters");
  found.documents.push_back(message.at("roster"));
  return found;
}

spending_message spending_in(const json& message) {
  require(message.at("spending").size() <= 64, "a message has at most 64 statements of spending");
  return {message.at("spending").get<std::vector<json>>()};
}

names run_ids_in(const json& list) {
  auto ids = list.get<names>();
  require(ids.size() <= offered_results_max, "a message names at most 20,000 runs");
  for (const auto& id : ids) require(messages::is_lowercase_hex(id, 40), "a run's id is invalid");
  return ids;
}

}  // namespace

std::string to_string(run_state state) {
  return run_state_names.at(static_cast<std::size_t>(state));
}

std::string to_string(site_state state) {
  return site_state_names.at(static_cast<std::size_t>(state));
}

void to_json(json& text, run_state state) {
  text = to_string(state);
}

void to_json(json& text, site_state state) {
  text = to_string(state);
}

void from_json(const json& text, run_state& state) {
  state = state_named<run_state>(text, run_state_names);
}

void from_json(const json& text, site_state& state) {
  state = state_named<site_state>(text, site_state_names);
}

json on_the_wire(const hub_message& message) {
  return std::visit([](const auto& one) { return wire_form(one); }, message);
}

json on_the_wire(const site_message& message) {
  return std::visit([](const auto& one) { return wire_form(one); }, message);
}

std::optional<hub_message> hub_message_in(const json& message) {
  if (message.contains("roster")) return rosters_in(message);
  if (message.contains("spending")) return spending_in(message);
  if (message.contains("link")) return link_message{message.at("run"), message.at("link")};
  if (message.contains("wanted"))
    return wanted_message{run_ids_in(message.at("wanted")),
                          run_ids_in(message.value("receipts", json::array()))};
  if (message.contains("deletion")) return deletion_message{message.at("deletion")};
  if (message.contains("active"))
    return welcome_message{run_ids_in(message.at("active")), message.value("worker", ""),
                           message.value("protocol", 1), message.value("record_head", json())};
  if (!message.contains("order")) return std::nullopt;
  auto order = message.at("order").get<run_order>();
  require(messages::is_lowercase_hex(order.id, 40), "a run's id is invalid");
  return order;
}

std::optional<site_message> site_message_in(const json& message) {
  if (message.contains("roster")) return rosters_in(message);
  if (message.contains("spending")) return spending_in(message);
  if (message.contains("offer")) return message.at("offer").get<site_offer>();
  if (message.contains("status")) return message.at("status").get<run_status>();
  if (message.contains("finished"))
    return finished_message{run_ids_in(message.at("finished")),
                            run_ids_in(message.value("others", json::array())),
                            run_ids_in(message.value("deleted", json::array()))};
  if (message.contains("receipt"))
    return receipt_message{message.at("receipt"), message.at("request")};
  if (!message.contains("recovered")) return std::nullopt;
  return recovered_message{message.at("plan"), message.at("recovered").get<run_status>()};
}

}  // namespace starling::actors::federation
