#include "actors/network/shared_data.hpp"

#include <span>
#include <system_error>
#include <variant>

#include "actors/core/task/optimizing.hpp"
#include "actors/core/task/pretrained_task.hpp"
#include "messages/types/content_hash.hpp"
#include "optimizers/core/data/load.hpp"
#include "optimizers/datasets/schema/own_examples.hpp"
#include "optimizers/datasets/typed/site_tables.hpp"

namespace starling::actors {

namespace {

void add_with_size(const auto& values, messages::content_hash& hash) {
  hash.add(values.size());
  hash.add(std::as_bytes(std::span(values)));
}

}  // namespace

bool assumes_one_copy(const swarm_options& o, const plug_ins& own) {
  if (own.strategies || optimises(o, own) || strategy::as<strategy::reinforcement>(o.strategy))
    return false;
  // With `members` the program has said whose examples they are.
  return own.data ? own.data->members.empty() : optimizers::path_of(o.data) != nullptr;
}

std::string digest_of_examples(const optimizers::data_split& examples) {
  messages::content_hash hash;
  for (const auto& part : {examples.train, examples.validation, examples.test}) {
    if (!part) continue;
    hash.add(part->classes);
    add_with_size(part->inputs, hash);
    add_with_size(part->targets, hash);
    for (const auto& name : part->class_names) add_with_size(name, hash);
    for (const auto& name : part->feature_names) add_with_size(name, hash);
  }
  add_with_size(examples.scaling.offset, hash);
  add_with_size(examples.scaling.factor, hash);
  add_with_size(std::array{examples.target.offset, examples.target.factor}, hash);
  return hash.hex();
}

bool can_be_own_data(const swarm_options& o, const host_options& here) {
  const auto data = data_options_of(o);
  const auto* table = std::get_if<dataset::csv>(&data);
  if (table == nullptr)
    return static_cast<bool>(optimizers::read_own_examples(here.name, data, o.seed));
  if (std::error_code unknown;
      here.nodes == 0 && !table->in_memory && !exists(table->path, unknown))
    return true;
  return static_cast<bool>(optimizers::read_site(here.name, *table, o.seed, {}));
}

}  // namespace starling::actors
