#include "actors/knowledge/gun/gun_router.hpp"

#include <algorithm>
#include <utility>

namespace starling::knowledge {

namespace {

constexpr std::size_t gun_recent_ids_max = 64;
constexpr std::size_t gun_record_overhead = 64;
/// A larger node is answered in several messages.
constexpr std::size_t gun_answer_bytes_max = std::size_t{64} << 10U;

/// GUN keeps a node's name and times in this field, so it cannot carry a value.
bool is_gun_metadata(const field_entry& entry) {
  return entry.field == "_";
}

using gun_milliseconds = std::chrono::duration<double, std::milli>;

}  // namespace

bool is_below(std::string_view node, std::string_view prefix) {
  return node.starts_with(prefix) && (node.size() == prefix.size() || node[prefix.size()] == '/');
}

void gun_router::receive(gun_client_id from, std::string_view frame, wall_time now) {
  auto& recent = clients_[from].recent_ids;
  advance(now);
  auto parsed = parse_gun_frame(frame);
  if (!parsed) return reject({from}, parsed.error());
  for (auto& message : *parsed) {
    if (std::find(recent.begin(), recent.end(), message.id) != recent.end()) continue;
    if (recent.size() == gun_recent_ids_max) recent.pop_front();
    recent.push_back(message.id);
    request origin{from};
    if (!message.is_reply) origin.id = message.id;
    if (!message.error.empty()) reject(origin, message.error);
    if (message.put) on_put(origin, std::move(*message.put), now);
    if (message.get && origin.id) on_get(origin, *message.get);
  }
}

void gun_router::on_get(const request& origin, const gun_get& get) {
  if (!is_below(get.node, options_.prefix) || get.node.size() > name_bytes_max) {
    return send(origin, "");
  }
  auto& client = clients_[origin.client];
  const bool is_new = !client.nodes.contains(get.node);
  if (is_new) {
    const auto bytes = client.node_bytes + get.node.size() + gun_record_overhead;
    if (bytes > gun_subscription_bytes_max) {
      return reject(origin, "the names of the nodes that this connection follows exceed 2 MiB");
    }
    client.node_bytes = bytes;
    client.nodes.insert(get.node);
  }
  auto fields = options_.graph.fields(get.node);
  std::erase_if(fields, [&](const field_entry& entry) {
    return is_gun_metadata(entry) || (get.field && entry.field != *get.field);
  });
  // A nested write asks first, and waits even for an empty answer.
  if (fields.empty()) send(origin, "");
  for (std::span<const field_entry> rest = fields; !rest.empty();) {
    std::size_t count = 0;
    for (std::size_t bytes = 0; count < rest.size() && bytes < gun_answer_bytes_max; ++count) {
      bytes += size_of(rest[count]);
    }
    send(origin, gun_put_member(rest.first(count)));
    rest = rest.subspan(count);
  }
  // GUN does not resend what it wrote while disconnected, but it does answer a request for it.
  if (is_new) send({origin.client}, R"("get":{"#":)" + gun_quoted(get.node) + '}');
}

void gun_router::on_put(const request& origin, std::vector<field_entry> entries, wall_time now) {
  const double now_ms = gun_milliseconds(now.time_since_epoch()).count();
  waiting_put later{origin, {}, gun_id_bytes_max + gun_record_overhead};
  std::vector<field_entry> due;
  double latest_ms = 0;
  for (auto& entry : entries) {
    if (!is_below(entry.node, options_.prefix)) {
      return reject(origin, "this relay accepts only the node \"" + options_.prefix +
                                "\" and those that begin with \"" + options_.prefix +
                                "/\"; GUN's option uuid names the nodes that set() makes");
    }
    latest_ms = std::max(latest_ms, entry.time);
    const bool is_due = entry.time <= now_ms;
    if (!is_due) later.bytes += size_of(entry);
    (is_due ? due : later.entries).push_back(std::move(entry));
  }
  if (gun_milliseconds(latest_ms - now_ms) > gun_future_max) {
    return reject(origin, "the write is dated more than an hour after the relay's clock");
  }
  if (!later.entries.empty() && waiting_bytes_ + later.bytes > gun_waiting_bytes_max) {
    return reject(origin, "too many writes that are dated in the future are waiting");
  }
  if (!store(origin, std::move(due))) return;
  if (later.entries.empty()) return acknowledge(origin);
  waiting_bytes_ += later.bytes;
  const auto time = std::chrono::ceil<std::chrono::milliseconds>(gun_milliseconds(latest_ms));
  waiting_.emplace(wall_time(time), std::move(later));
}

bool gun_router::store(const request& origin, std::vector<field_entry> entries) {
  // Clients send back what they have received, and the host must not sign that as its own.
  std::vector<field_entry> newer;
  std::vector<field_entry> present;
  std::string node;
  const auto by_field = [](const auto& a, const auto& b) { return a.field < b.field; };
  for (auto& entry : entries) {
    if (entry.node != node) {
      node = entry.node;
      present = options_.graph.fields(node);
      std::sort(present.begin(), present.end(), by_field);
    }
    const auto held = std::lower_bound(present.begin(), present.end(), entry, by_field);
    if (held == present.end() || held->field != entry.field || supersedes(entry, *held)) {
      newer.push_back(std::move(entry));
    }
  }
  const auto failed = newer.empty() ? status{} : options_.graph.write(newer);
  if (failed) reject(origin, failed->message);
  return !failed;
}

void gun_router::changed(const field_entry& entry) {
  if (is_gun_metadata(entry)) return;
  std::string put;
  for (const auto& [id, client] : clients_) {
    if (!client.nodes.contains(entry.node)) continue;
    if (put.empty()) put = gun_put_member({&entry, 1});
    send({id}, put);
  }
}

void gun_router::advance(wall_time now) {
  while (!waiting_.empty() && waiting_.begin()->first <= now) {
    auto put = std::move(waiting_.begin()->second);
    waiting_.erase(waiting_.begin());
    waiting_bytes_ -= put.bytes;
    if (store(put.origin, std::move(put.entries))) acknowledge(put.origin);
  }
}

std::optional<messages::wall_time> gun_router::next_deadline() const {
  if (waiting_.empty()) return std::nullopt;
  return waiting_.begin()->first;
}

void gun_router::acknowledge(const request& origin) {
  if (origin.id) send(origin, R"("ok":1)");
}

void gun_router::reject(const request& origin, const std::string& reason) {
  send(origin, (origin.id ? R"("err":)" : R"("dam":"!","err":)") + gun_quoted(reason));
}

void gun_router::send(const request& origin, const std::string& members) {
  if (!clients_.contains(origin.client)) return;
  auto frame = R"({"#":)" + gun_quoted(options_.id_prefix + std::to_string(++messages_sent_));
  if (origin.id) frame += R"(,"@":)" + gun_quoted(*origin.id);
  if (!members.empty()) frame += ',' + members;
  options_.send(origin.client, frame + '}');
}

}  // namespace starling::knowledge
