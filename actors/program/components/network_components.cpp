#include <algorithm>
#include <chrono>
#include <map>
#include <stdexcept>
#include <utility>

#include "actors/core/topology/topology.hpp"
#include "actors/program/components/bundled_components.hpp"
#include "actors/program/roles/roles.hpp"
#include "actors/program/roles/saved_values.hpp"

namespace starling::programs {

namespace {

/// A site sees its neighbours in a topology over the sites. The centre sees all sites.
class topology_selector final : public peer_selector {
 public:
  static constexpr const char* type_name = "topology";
  static std::vector<component_setting> settings() {
    return {{"kind", component_setting::type::text, "mesh", true},
            {"degree", component_setting::type::integer, "4", true}};
  }

  explicit topology_selector(const component_context& context) : peer_selector(context) {
    const std::map<std::string, topology::options> kinds{
        {"mesh", topology::mesh{}},
        {"ring", topology::ring{}},
        {"torus", topology::torus{}},
        {"hypercube", topology::hypercube{}},
        {"regular", topology::regular{context.integer("degree")}}};
    const auto chosen = kinds.find(context.text("kind"));
    if (chosen == kinds.end()) {
      throw std::invalid_argument("the kind is mesh, ring, torus, hypercube or regular");
    }
    const auto count = directory().peers.sites.size();
    const auto made = actors::make_topology(chosen->second, count, context.seed);
    if (!made) throw std::invalid_argument(made.error().why);
    if (const auto site = directory().peers.site_of(directory().me)) {
      std::vector<messages::node_id> neighbours;
      (*made)->targets({static_cast<std::uint32_t>(*site)}, {1}, neighbours);
      for (const auto neighbour : neighbours) view_.push_back(neighbour.value);
    } else {
      while (view_.size() < count) view_.push_back(view_.size());
    }
  }

  std::vector<std::size_t> view() override { return view_; }

 private:
  std::vector<std::size_t> view_;
};

/// Sees the sites that the protocol `membership` at this peer holds to be alive; without it, all.
class live_peer_selector final : public peer_selector {
 public:
  static constexpr const char* type_name = "live_peers";
  using peer_selector::peer_selector;

  std::vector<std::size_t> view() override {
    std::vector<std::size_t> sites;
    for (std::size_t i = 0; i < directory().alive.size(); ++i) {
      if (directory().alive[i] != 0) sites.push_back(i);
    }
    return sites;
  }
};

/// Publish and subscribe. A peer subscribes to the topics of its `Next` calls.
class topics_protocol final : public protocol_component {
 public:
  static constexpr const char* type_name = "topics";
  static std::vector<component_operation> added_operations() {
    return {{"Publish", {std::nullopt}}, {"Next"}};
  }
  static constexpr std::size_t waiting_max = 1'024;  ///< Values of one topic.

  explicit topics_protocol(const component_context& context)
      : directory_(context.directory), bytes_max_(context.memory_bytes_max) {
    for (const auto* call : context.calls) {
      if (call->operation != "Next") continue;
      const auto types = declared_results(*call);
      if (types.size() != 1 || types[0].has_rows() ||
          types_.try_emplace(text_of(*call, "topic"), types[0]).first->second != types[0]) {
        throw std::invalid_argument("a topic has values of one type, without rows");
      }
    }
  }

  bool receive(const protocol_message& message) override {
    const auto type = types_.find(message.name);
    if (type == types_.end()) return true;
    auto& waiting = waiting_[message.name];
    const auto sites = static_cast<std::int64_t>(directory_->peers.sites.size());
    const auto share = static_cast<double>((waiting.size() + 1) * types_.size());
    if (!conforms(message.value, type->second, sites) || waiting.size() >= waiting_max ||
        share * memory_bytes(message.value) > bytes_max_) {
      return false;
    }
    waiting.push_back(message.value);
    return true;
  }
  bool ready(const component_call& request) override {
    return !request.is("Next") || !waiting_[text_of(request.call, "topic")].empty();
  }
  std::vector<tensor> call(const component_call& request) override {
    const auto& topic = text_of(request.call, "topic");
    if (request.is("Publish")) {
      for (const auto peer : directory_->others()) send({peer, topic, request.input(0)});
      return {make_trigger()};
    }
    if (!request.is("Next")) request.reject_operation();
    auto& waiting = waiting_[topic];
    std::vector<tensor> oldest{std::move(waiting.at(0))};
    waiting.erase(waiting.begin());
    return oldest;
  }
  bool exchange(optimizers::state& saved) override {
    exchange_value(saved, waiting_);
    return true;
  }

 private:
  const peer_directory* directory_;
  double bytes_max_;
  std::map<std::string, tensor_type> types_;
  std::map<std::string, std::vector<tensor>> waiting_;
};

/// A site is alive from its announcement until its heartbeats have been silent for `expiry_ms`, and
/// again with its next heartbeat.
class membership_protocol final : public protocol_component {
 public:
  static constexpr const char* type_name = "membership";
  static std::vector<component_operation> added_operations() {
    return {{"Announce"}, {"Alive", {std::nullopt}}};
  }
  static std::vector<component_setting> settings() {
    return {{"heartbeat_ms", component_setting::type::integer, "1000", true},
            {"expiry_ms", component_setting::type::integer, "5000", true}};
  }

  explicit membership_protocol(const component_context& context)
      : directory_(context.directory),
        period_(ticks_of(context, "heartbeat_ms")),
        expiry_(ticks_of(context, "expiry_ms")),
        expires_(directory_->peers.sites.size()) {
    if (expiry_ <= period_) throw std::invalid_argument("expiry_ms must exceed heartbeat_ms");
    directory_->alive.assign(expires_.size(), 0);
  }

  bool receive(const protocol_message& message) override {
    if (message.name != "announce" && message.name != "heartbeat") return false;
    mark_seen(message.peer);
    return true;
  }
  void wake(messages::time_point now) override {
    const auto time = now.time_since_epoch().count();
    if (next_heartbeat_ != never && time >= next_heartbeat_) beat("heartbeat", time);
    for (std::size_t i = 0; i < expires_.size(); ++i) {
      if (expires_[i] == just_seen) expires_[i] = time + expiry_;
      directory_->alive[i] = time < expires_[i] ? 1 : 0;
    }
  }
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const override {
    if (next_heartbeat_ == never) return std::nullopt;
    return messages::time_point(messages::duration(next_heartbeat_));
  }
  std::vector<tensor> call(const component_call& request) override {
    if (request.is("Announce")) beat("announce", request.now.time_since_epoch().count());
    wake(request.now);
    if (request.is("Announce")) return {make_trigger()};
    if (!request.is("Alive")) request.reject_operation();
    auto alive = make_integers({directory_->alive.begin(), directory_->alive.end()});
    alive.exact = element::boolean;
    return {std::move(alive)};
  }
  bool exchange(optimizers::state& saved) override {
    saved.exchange(next_heartbeat_);
    saved.exchange(expires_);
    return true;
  }

 private:
  using ticks = messages::duration::rep;
  static constexpr ticks never = -1;
  static constexpr ticks just_seen = -2;  ///< The next `wake` knows the time.

  static ticks ticks_of(const component_context& context, const std::string& name) {
    const auto given = context.integer(name);
    if (given < 10 || given > 86'400'000) {
      throw std::invalid_argument(name + " must be from 10 to 86400000");
    }
    return messages::duration(std::chrono::milliseconds(static_cast<ticks>(given))).count();
  }

  void mark_seen(messages::node_id peer) {
    for (std::size_t i = 0; i < expires_.size(); ++i) {
      if (directory_->peers.sites[i].peer == peer) expires_[i] = just_seen;
    }
  }
  void beat(const char* name, ticks time) {
    next_heartbeat_ = time + period_;
    mark_seen(directory_->me);
    for (const auto peer : directory_->others()) send({peer, name, make_trigger()});
  }

  peer_directory* directory_;
  ticks period_;
  ticks expiry_;
  ticks next_heartbeat_ = never;
  std::vector<ticks> expires_;  ///< By site.
};

}  // namespace

void add_network_components(std::vector<component_type>& all) {
  all.push_back(component_type_of<topology_selector>());
  all.push_back(component_type_of<live_peer_selector>());
  all.push_back(component_type_of<topics_protocol>());
  all.push_back(component_type_of<membership_protocol>());
}

}  // namespace starling::programs
