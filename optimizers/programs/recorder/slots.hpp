#pragma once

// The calls to components of each role; the columns of a data slot are in table.hpp. A slot is at
// one place. Calls to one slot run in the order in which they are recorded, and those without a
// result return a trigger.

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "optimizers/programs/recorder/graph.hpp"

namespace starling::programs {

/// Stores a setting of a slot's component in the program. A site may override it, and rejects one
/// that its component does not take from programs.
void configure(graph& g, const std::string& slot, const std::string& name, const std::string& text);

/// Records any operation of a component, such as one that a user's component adds.
class component_slot {
 public:
  using line = source_line;

  component_slot(graph& owner, role kind, std::string slot, std::string place)
      : owner_(&owner), kind_(kind), slot_(std::move(slot)), place_(std::move(place)) {}

  values call(const std::string& operation, const values& inputs,
              const std::vector<tensor_type>& results = {trigger_type()},
              attribute_map attributes = {}, line at = line::here()) const;

 private:
  graph* owner_;
  role kind_;
  std::string slot_;
  std::string place_;
};

struct backend_slot : component_slot {
  backend_slot(graph& g, std::string slot, std::string place = centre)
      : component_slot(g, role::backend, std::move(slot), std::move(place)) {}

  /// Any pure operator with a signature. An empty `domain` is the standard's.
  values compute(const std::string& domain, const std::string& operation, const values& inputs,
                 const std::vector<tensor_type>& results, attribute_map attributes = {},
                 line at = line::here()) const;
};

/// Inputs are float32[rows, features], targets float32[rows], and parameters float32[dimension].
class model_slot : public component_slot {
 public:
  model_slot(graph& g, std::string slot, std::int64_t dimension, std::string place = all_sites)
      : component_slot(g, role::model, std::move(slot), std::move(place)),
        parameters_{element::float32, {dimension}} {}

  value parameters(line at = line::here()) const;
  value load(const value& replacement, line at = line::here()) const;
  value apply_change(const value& change, line at = line::here()) const;
  /// float32[rows, outputs]. A classifier gives probabilities.
  value forward(const value& inputs, std::int64_t outputs, line at = line::here()) const;
  /// The gradient of the mean loss, and that loss as float64.
  std::pair<value, value> backward(const value& inputs, const value& targets,
                                   line at = line::here()) const;
  /// The mean loss and the accuracy, as float64.
  std::pair<value, value> loss(const value& inputs, const value& targets,
                               line at = line::here()) const;

 private:
  tensor_type parameters_;
};

/// Keys are int64[n] from 0, and vectors float32[n, dimension].
struct index_slot : component_slot {
  index_slot(graph& g, std::string slot, std::string place = centre)
      : component_slot(g, role::index, std::move(slot), std::move(place)) {}

  value add(const value& keys, const value& vectors, line at = line::here()) const;
  value remove(const value& keys, line at = line::here()) const;
  value train(const value& vectors, line at = line::here()) const;
  /// The keys and scores of the best matches. The key -1 fills up.
  std::pair<value, value> search(const value& query, std::int64_t count,
                                 line at = line::here()) const;
};

/// Combines values at one place. `graph::combine` does so across the sites.
struct aggregator_slot : component_slot {
  aggregator_slot(graph& g, std::string slot, std::string place = centre)
      : component_slot(g, role::aggregator, std::move(slot), std::move(place)) {}

  value contribute(const value& contribution, const value& samples, line at = line::here()) const;
  value combine(const tensor_type& type, line at = line::here()) const;
};

struct codec_slot : component_slot {
  codec_slot(graph& g, std::string slot, std::string place)
      : component_slot(g, role::codec, std::move(slot), std::move(place)) {}

  value train(const value& sample, line at = line::here()) const;
  /// From float32 to uint8[bytes_max]. A longer encoding stops the run.
  value encode(const value& numbers, std::int64_t bytes_max, line at = line::here()) const;
  /// Back to float32[count].
  value decode(const value& bytes, std::int64_t count, line at = line::here()) const;
};

/// Sites are int64 positions on the sites axis, and -1 fills up.
struct peers_slot : component_slot {
  peers_slot(graph& g, std::string slot, std::string place = centre)
      : component_slot(g, role::peers, std::move(slot), std::move(place)) {}

  value all(line at = line::here()) const;
  /// bool[sites]: those that `sample` and `nearest` choose from.
  value view(line at = line::here()) const;
  value sample(std::int64_t count, line at = line::here()) const;
  value nearest(const value& key, std::int64_t count, line at = line::here()) const;
};

/// The inputs of a protocol must be public. Record a user's operations with `call`.
struct protocol_slot : component_slot {
  protocol_slot(graph& g, std::string slot, std::string place)
      : component_slot(g, role::protocol, std::move(slot), std::move(place)) {}

  /// Of `topics`: sends the value to every other peer.
  value publish(const std::string& topic, const value& published, line at = line::here()) const;
  /// Of `topics`: waits for the next value that another peer has published.
  value next(const std::string& topic, const tensor_type& type, line at = line::here()) const;
  /// Of `membership`: starts this peer's heartbeats.
  value announce(line at = line::here()) const;
  /// Of `membership`: bool[sites], once `trigger` is there.
  value alive(const value& trigger, line at = line::here()) const;
};

struct batch_columns {
  std::vector<std::string> features{};
  std::string target{};
  std::vector<std::string> levels{};  ///< Of the target; none: it is a number.
};
/// The inputs and targets of the next `size` rows, or of all if there are fewer. The rows are
/// shuffled again in each epoch.
std::pair<value, value> next_batch(const table_slot& table, const batch_columns& columns,
                                   std::int64_t size, source_line at = source_line::here());
/// Makes the next batch the first one again.
value reset_batches(const table_slot& table, source_line at = source_line::here());
/// A trigger that fires when the data source is ready.
value data_loaded(const table_slot& table, source_line at = source_line::here());

}  // namespace starling::programs
