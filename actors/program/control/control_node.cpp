#include "actors/program/control/control_node.hpp"

#include <algorithm>
#include <chrono>

#include "actors/program/roles/component.hpp"
#include "actors/program/roles/saved_values.hpp"
#include "messages/types/random.hpp"

namespace starling::programs {

namespace {

tensor integer_scalar(std::int64_t number) {
  return {.wholes = {number}, .whole = true};
}

tensor take_oldest(std::vector<tensor>& waiting) {
  auto oldest = std::move(waiting.front());
  waiting.erase(waiting.begin());
  return oldest;
}

}  // namespace

control_node::control_node(const node& source, action run, std::uint64_t seed)
    : source_(&source),
      run_(run),
      seed_(seed),
      // Only the signatures of timers check the attribute.
      period_(messages::duration(std::chrono::milliseconds(std::clamp<std::int64_t>(
                                     integer_of(source, "time_ms"), 0, INT32_MAX)))
                  .count()) {}

std::optional<control_node> control_node::of(const node& source, std::uint64_t seed) {
  static const std::map<std::string, action> actions{{"Every", &control_node::every},
                                                     {"After", &control_node::after},
                                                     {"Deadline", &control_node::deadline},
                                                     {"Limit", &control_node::limit},
                                                     {"Clock", &control_node::clock},
                                                     {"Random", &control_node::random},
                                                     {"Event", &control_node::event},
                                                     {"Start", &control_node::start_or_stop},
                                                     {"Stop", &control_node::start_or_stop},
                                                     {"Gate", &control_node::gate_or_tag},
                                                     {"Tag", &control_node::gate_or_tag},
                                                     {"FirstOf", &control_node::first_of},
                                                     {"Acquire", &control_node::permit},
                                                     {"Release", &control_node::permit},
                                                     {"WhenAlive", &control_node::peer_gate},
                                                     {"BackOff", &control_node::peer_gate},
                                                     {"Queue", &control_node::queue},
                                                     {"Hold", &control_node::hold},
                                                     {"Bundle", &control_node::bundle},
                                                     {"Unbundle", &control_node::unbundle},
                                                     {"Emit", &control_node::emit},
                                                     {"Count", &control_node::count},
                                                     {"PeerInsert", &control_node::peer_table},
                                                     {"PeerLookup", &control_node::peer_table}};
  const auto found = actions.find(source.operation);
  if (source.domain != starling_domain || found == actions.end()) return std::nullopt;
  return control_node(source, found->second, seed);
}

bool control_node::is_eager() const {
  return run_ == &control_node::first_of || run_ == &control_node::deadline;
}

control_node::results control_node::fire(const inputs& given, control_scope& scope) {
  auto made = (this->*run_)(given, scope);
  if (made) {
    ++firings_;
    due_ = no_time;
  }
  return made;
}

std::optional<messages::duration> control_node::due() const {
  return due_ == no_time ? std::nullopt : std::optional(messages::duration(due_));
}

void control_node::exchange(optimizers::state& saved) {
  exchange_values(saved, firings_, due_, times_, held_);
}

bool control_node::waited_until(ticks time, const control_scope& scope) {
  if (due_ == no_time) due_ = time;
  return scope.now.count() >= due_;
}

control_node::results control_node::every(const inputs& /*given*/, control_scope& scope) {
  if (times_.empty()) times_ = {scope.now.count()};
  if (!waited_until(times_[0], scope)) return std::nullopt;
  times_[0] += period_;
  return std::vector{make_trigger()};
}

control_node::results control_node::after(const inputs& given, control_scope& scope) {
  if (!waited_until(scope.now.count() + period_, scope)) return std::nullopt;
  return std::vector{*given[0]};
}

control_node::results control_node::deadline(const inputs& given, control_scope& scope) {
  if (given[0] != nullptr) return std::vector{*given[0]};
  if (!waited_until(scope.now.count() + period_, scope)) return std::nullopt;
  throw deadline_missed(describe(*source_) + " has passed after " +
                        std::to_string(integer_of(*source_, "time_ms")) + " ms");
}

control_node::results control_node::limit(const inputs& given, control_scope& scope) {
  if (times_.size() >= static_cast<std::size_t>(integer_of(*source_, "count"))) {
    if (!waited_until(times_.front() + period_, scope)) return std::nullopt;
    times_.erase(times_.begin());
  }
  times_.push_back(scope.now.count());
  return std::vector{*given[0]};
}

control_node::results control_node::clock(const inputs& /*given*/, control_scope& scope) {
  const std::chrono::duration<double> seconds = scope.now;
  return std::vector{make_tensor(element::float64, {}, {seconds.count()})};
}

control_node::results control_node::random(const inputs& /*given*/, control_scope& scope) {
  auto type = declared_results(*source_)[0];
  std::replace(type.shape.begin(), type.shape.end(), sites_axis, scope.sites);
  messages::random_source source(messages::substream(seed_, "firing", firings_));
  std::vector<double> numbers(static_cast<std::size_t>(number_count(type)));
  const bool normal = integer_of(*source_, "normal") != 0;
  for (auto& number : numbers) number = normal ? source.normal() : source.uniform();
  return std::vector{make_tensor(element::float64, type.shape, numbers)};
}

control_node::results control_node::event(const inputs& /*given*/, control_scope& scope) {
  auto& waiting = scope.events[text_of(*source_, "name")];
  if (waiting.empty()) return std::nullopt;
  return std::vector{take_oldest(waiting)};
}

control_node::results control_node::start_or_stop(const inputs& given, control_scope& scope) {
  if (!given.empty() && given[0]->wholes[0] != 0) scope.stopped = true;
  return std::vector{make_trigger()};
}

control_node::results control_node::gate_or_tag(const inputs& given, control_scope& /*scope*/) {
  std::vector made{*given[0]};
  if (source_->operation == "Tag") made.push_back(integer_scalar(firings_));
  return made;
}

control_node::results control_node::first_of(const inputs& given, control_scope& /*scope*/) {
  const auto first = std::ranges::find_if(given, [](const tensor* x) { return x != nullptr; });
  if (first == given.end()) return std::nullopt;
  return std::vector{**first, integer_scalar(first - given.begin())};
}

control_node::results control_node::queue(const inputs& given, control_scope& /*scope*/) {
  held_.push_back(*given[0]);
  const bool full = held_.size() > static_cast<std::size_t>(integer_of(*source_, "count"));
  return std::vector{full ? take_oldest(held_) : *given[1]};
}

control_node::results control_node::hold(const inputs& given, control_scope& /*scope*/) {
  if (held_.empty() || given[1]->wholes[0] != 0) held_ = {*given[0]};
  return held_;
}

control_node::results control_node::bundle(const inputs& given, control_scope& /*scope*/) {
  auto all = make_tensor(given[0]->element(), {}, {});
  for (const auto* each : given) append_numbers(all, *each, 0, each->size());
  all.shape = {static_cast<std::int64_t>(all.size())};
  return std::vector{std::move(all)};
}

control_node::results control_node::unbundle(const inputs& given, control_scope& /*scope*/) {
  std::vector<tensor> parts;
  std::size_t first = 0;
  for (const auto& type : declared_results(*source_)) {
    parts.push_back(make_tensor(type.elements, type.shape, {}));
    append_numbers(parts.back(), *given[0], first, static_cast<std::size_t>(number_count(type)));
    first += parts.back().size();
  }
  return parts;
}

control_node::results control_node::emit(const inputs& given, control_scope& scope) {
  scope.emitted.emplace_back(text_of(*source_, "name"), *given[0]);
  return std::vector{make_trigger()};
}

control_node::results control_node::count(const inputs& /*given*/, control_scope& scope) {
  ++scope.counts[text_of(*source_, "name")];
  return std::vector{integer_scalar(firings_ + 1)};
}

control_node::results control_node::peer_table(const inputs& given, control_scope& scope) {
  const auto key = given[0]->wholes[0];
  const auto found = scope.peer_entries.find(key);
  const bool known = found != scope.peer_entries.end();
  if (given.size() == 1) return std::vector{integer_scalar(known ? found->second : -1)};
  const auto site = given[1]->wholes[0];
  if (site < 0 || site >= scope.sites) {
    throw std::runtime_error("there is no site at position " + std::to_string(site));
  }
  if (!known && scope.peer_entries.size() >= control_scope::peer_entries_max) {
    throw std::runtime_error("the table of peers is full");
  }
  scope.peer_entries[key] = site;
  return std::vector{make_trigger()};
}

control_node::results control_node::permit(const inputs& given, control_scope& scope) {
  auto& held = scope.counts["permits of " + text_of(*source_, "name")];
  const bool takes = source_->operation == "Acquire";
  if (takes && held >= integer_of(*source_, "count")) return std::nullopt;
  if (!takes && held == 0) throw std::runtime_error("no permit is held");
  held += takes ? 1 : -1;
  return std::vector{*given[0]};
}

control_node::results control_node::peer_gate(const inputs& given, control_scope& scope) {
  const auto site = static_cast<std::size_t>(given[1]->wholes[0]);
  if (site >= scope.alive->size())
    throw std::runtime_error("there is no site at position " + std::to_string(given[1]->wholes[0]));
  if (given.size() == 2)
    return (*scope.alive)[site] != 0 ? results(std::vector{*given[0]}) : std::nullopt;
  times_.resize(scope.alive->size());
  const messages::duration longest = std::chrono::milliseconds(integer_of(*source_, "longest_ms"));
  const auto delay =
      given[2]->wholes[0] == 0 ? 0 : std::clamp(2 * times_[site], period_, longest.count());
  if (!waited_until(scope.now.count() + delay, scope)) return std::nullopt;
  times_[site] = delay;
  return std::vector{*given[0]};
}

}  // namespace starling::programs
