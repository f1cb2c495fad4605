#include "optimizers/programs/recorder/control.hpp"

#include "optimizers/programs/graph/program_error.hpp"

namespace starling::programs::control {
namespace {

values record_control(const char* operation, const values& inputs, line at,
                      attribute_map attributes = {}, std::size_t results = 1) {
  if (inputs.empty()) throw program_error(fault::type, std::string(operation) + " needs values");
  return inputs[0].owner().record(starling_domain, operation, inputs, std::move(attributes),
                                  results, at);
}

value record_source(graph& g, const char* operation, const std::string& place, line at,
                    attribute_map attributes = {}) {
  attributes["place"] = text_attribute(place);
  return g.record(starling_domain, operation, {}, std::move(attributes), 1, at)[0];
}

attribute_map timed(milliseconds time) {
  return {{"time_ms", integer_attribute(time.count())}};
}

}  // namespace

value start(graph& g, const std::string& place, line at) {
  return record_source(g, "Start", place, at);
}

value stop(const value& condition, line at) {
  return record_control("Stop", {condition}, at, {{"place", text_attribute(centre)}})[0];
}

value event(graph& g, const std::string& name, const tensor_type& type, const std::string& place,
            line at) {
  return record_source(g, "Event", place, at,
                       {{"name", text_attribute(name)}, {"results", types_attribute({type})}});
}

value every(graph& g, milliseconds period, const std::string& place, line at) {
  return record_source(g, "Every", place, at, timed(period));
}

value after(const value& x, milliseconds delay, line at) {
  return record_control("After", {x}, at, timed(delay))[0];
}

value deadline(const value& x, milliseconds time, line at) {
  return record_control("Deadline", {x}, at, timed(time))[0];
}

value limit(const value& x, std::int64_t count, milliseconds period, line at) {
  auto attributes = timed(period);
  attributes["count"] = integer_attribute(count);
  return record_control("Limit", {x}, at, std::move(attributes))[0];
}

value clock(const value& trigger, line at) {
  return record_control("Clock", {trigger}, at)[0];
}

value random(graph& g, const sizes& shape, distribution kind, const std::string& place, line at) {
  return record_source(g, "Random", place, at,
                       {{"normal", integer_attribute(kind == distribution::normal ? 1 : 0)},
                        {"results", types_attribute({{element::float64, shape}})}});
}

value gate(const value& x, const value& trigger, line at) {
  return record_control("Gate", {x, trigger}, at)[0];
}

std::pair<value, value> first_of(const values& candidates, line at) {
  const auto results = record_control("FirstOf", candidates, at, {}, 2);
  return {results[0], results[1]};
}

value queue(const value& x, const value& initial, std::int64_t length, line at) {
  return record_control("Queue", {x, initial}, at, {{"count", integer_attribute(length)}})[0];
}

value hold(const value& x, const value& take, line at) {
  return record_control("Hold", {x, take}, at)[0];
}

value bundle(const values& parts, line at) {
  return record_control("Bundle", parts, at)[0];
}

values unbundle(const value& bundled, const std::vector<tensor_type>& types, line at) {
  return record_control("Unbundle", {bundled}, at, {{"results", types_attribute(types)}},
                        types.size());
}

std::pair<value, value> tag(const value& x, line at) {
  const auto results = record_control("Tag", {x}, at, {}, 2);
  return {results[0], results[1]};
}

value emit(const std::string& name, const value& x, line at) {
  return record_control("Emit", {x}, at, {{"name", text_attribute(name)}})[0];
}

value count(const std::string& name, const value& trigger, line at) {
  return record_control("Count", {trigger}, at, {{"name", text_attribute(name)}})[0];
}

value peer_insert(const value& key, const value& site, line at) {
  return record_control("PeerInsert", {key, site}, at)[0];
}

value peer_lookup(const value& key, line at) {
  return record_control("PeerLookup", {key}, at)[0];
}

value acquire(const std::string& name, const value& x, std::int64_t permits, line at) {
  return record_control("Acquire", {x}, at,
                        {{"name", text_attribute(name)}, {"count", integer_attribute(permits)}})[0];
}

value release(const std::string& name, const value& x, line at) {
  return record_control("Release", {x}, at, {{"name", text_attribute(name)}})[0];
}

value when_alive(const value& x, const value& site, line at) {
  return record_control("WhenAlive", {x, site}, at)[0];
}

value back_off(const value& x, const value& site, const value& failed, milliseconds first,
               milliseconds longest, line at) {
  auto attributes = timed(first);
  attributes["longest_ms"] = integer_attribute(longest.count());
  return record_control("BackOff", {x, site, failed}, at, std::move(attributes))[0];
}

}  // namespace starling::programs::control
