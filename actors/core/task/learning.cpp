#include "actors/core/task/learning.hpp"

#include <algorithm>
#include <new>
#include <string>

#include "actors/core/adversary/late_poisoner.hpp"
#include "actors/core/checkpoint/held_out_record.hpp"
#include "actors/core/checkpoint/saved_reader.hpp"
#include "actors/core/device/device_queue_driver.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/resources/memory_needs.hpp"
#include "actors/core/task/device_plan.hpp"
#include "actors/core/task/federated.hpp"
#include "actors/core/task/held_out_rule.hpp"
#include "actors/core/task/pretrained_task.hpp"
#include "actors/core/task/rare_classes.hpp"
#include "actors/core/task/training_alone.hpp"
#include "actors/core/task/validation_split.hpp"
#include "aggregation/catalogue/attacks.hpp"
#include "optimizers/core/data/load.hpp"
#include "optimizers/core/data/member_paths.hpp"
#include "optimizers/core/data/missing_code.hpp"
#include "optimizers/core/data/partition.hpp"
#include "optimizers/core/data/split.hpp"
#include "optimizers/core/data/typed_schema.hpp"
#include "optimizers/core/gradient/backdoor.hpp"
#include "optimizers/core/machine/memory.hpp"
#include "optimizers/core/metrics/held_out.hpp"
#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/core/models/partial_model.hpp"
#include "optimizers/registry.hpp"

namespace starling::actors {

using messages::node_id;

namespace {

void check_sizes(const optimizers::data_split& data) {
  if (!data.train) throw invalid_swarm("data", "there is no training set");
  const auto features = data.train->features;
  for (const auto& set : {data.train, data.test}) {
    if (!set) continue;
    if (set->size() > 0 && set->features != 0 && set->features != features) {
      throw invalid_swarm("data", "the test examples have " + std::to_string(set->features) +
                                      " features, and the training examples " +
                                      std::to_string(features));
    }
    if (set->inputs.size() == set->size() * features) continue;
    throw invalid_swarm("data", std::to_string(set->size()) + " examples of " +
                                    std::to_string(features) + " features do not fit in " +
                                    std::to_string(set->inputs.size()) + " inputs");
  }
}

/// Few rows for each input call for a stronger prior.
std::optional<strategy::gradient> fitted_to_data(std::optional<strategy::gradient> how,
                                                 const optimizers::data_split& data) {
  auto* adamw = how ? std::get_if<strategy::adamw>(&*how) : nullptr;
  if (adamw == nullptr || !adamw->decay_follows_rows) return how;
  const auto rows =
      std::max<std::uint64_t>(data.schema ? data.schema->rows : data.train->size(), 1);
  adamw->weight_decay =
      std::min(30 * static_cast<float>(data.train->features) / static_cast<float>(rows), 4.0F);
  return how;
}

/// What spoils an adversary's own data; empty where the attack leaves them alone. Also plans how a
/// backdoor's success is measured. Throws: invalid_swarm.
std::function<void(optimizers::shard&, node_id)> poisoner(prepared& out, const plug_ins& own,
                                                          const optimizers::data_split& data) {
  const auto& o = out.run.options;
  const auto poison = own.attack ? own.poison : aggregation::poison_of(o.adversaries.how);
  if (o.adversaries.count == 0) return nullptr;
  if (poison.flip_labels) return [](optimizers::shard& s, node_id) { s.flip_labels = true; };
  if (poison.trigger == 0) return nullptr;
  const auto why = optimizers::refuse_trigger(*data.train, poison.trigger, poison.target);
  if (why) throw invalid_swarm(why->key, why->sentence);
  const auto what = optimizers::trigger_for(*data.train, poison.trigger, poison.target);
  if (data.test) {
    const auto test = std::make_shared<const optimizers::dataset>(
        optimizers::marked_test(*data.test, what, o.evaluation.samples));
    out.run.backdoor = optimizers::test_evaluator(out.learned, test);
  }
  return [what, share = poison.share, seed = o.seed](optimizers::shard& s, node_id id) {
    optimizers::mark(s, what, share, messages::substream(seed, "backdoor", id.value));
  };
}

}  // namespace

std::filesystem::path data_of(const host_options& host, const std::filesystem::path& path) {
  return host.data.empty() ? optimizers::table_of_host(path, host.name) : host.data;
}

std::vector<optimizers::member_table> tables_of_hosts(const swarm_options& o) {
  const auto* path = optimizers::path_of(o.data);
  const bool marked =
      path != nullptr && path->string().find(optimizers::host_mark) != std::string::npos;
  const auto has_data = [](const host_options& host) { return !host.data.empty(); };
  if (!marked && std::ranges::none_of(o.hosts.list, has_data)) return {};
  if (path == nullptr) {
    throw invalid_swarm(
        "hosts.list",
        "hosts have data of their own where data.kind is csv, pictures, npz, idx or text");
  }
  if (o.hosts.list.empty()) {
    throw invalid_swarm("data.path", "'{host}' stands for the name of a host, and there are none");
  }
  std::vector<optimizers::member_table> all;
  for (const auto& host : o.hosts.list) {
    if (host.nodes == 0 || host.role == host_role::observer) continue;
    all.push_back({host.name, data_of(host, *path), host.nodes, host.columns});
  }
  return all;
}

optimizers::data_split load_data(const swarm_options& o, const plug_ins& own) try {
  if (own.data) {
    check_sizes(*own.data);
    return *own.data;
  }
  const auto* table = std::get_if<starling::dataset::csv>(&o.data);
  auto tables = tables_of_hosts(o);
  if (tables.empty() && table != nullptr && !table->in_memory)
    tables = optimizers::member_tables(table->path, o.nodes);
  const auto& load_sites = optimizers::modules().load_sites;
  auto loaded = o.privacy.enabled() ? modules().load_private_data(o, tables)
                : tables.empty()
                    ? optimizers::load(data_options_of(o), reading_seed(o))
                    : load_sites(tables, data_options_of(o), reading_seed(o), o.split_by_file_name);
  if (!loaded)
    throw invalid_swarm("data", optimizers::to_string(loaded.error()), loaded.error().why);
  return *std::move(loaded);
} catch (const missing_module& absent) {
  throw invalid_swarm("data.kind", absent.what());
} catch (const std::bad_alloc&) {
  const auto* path = optimizers::path_of(o.data);
  const auto available = optimizers::memory_shortage{0, optimizers::measure_memory()};
  throw invalid_swarm("data",
                      (path != nullptr ? path->string() + ": " : "") +
                          "loading needs more memory than the " + available.available_text(),
                      {run_cause::out_of_memory});
}

void reject_missing_codes(const optimizers::data_split& data, const plug_ins& own) {
  if (own.resumed) return;  // its model has learned from these numbers
  if (const auto* found = optimizers::find_missing_code(data.causes))
    throw invalid_swarm("data",
                        found->first + optimizers::missing_code_hint(found->second.subject, false),
                        found->second);
}

std::shared_ptr<const optimizers::model> model_for(const swarm_options& o, const plug_ins& own,
                                                   optimizers::data_split& data) try {
  const auto& train = *data.train;
  auto learned = own.make_learned ? own.make_learned(train) : own.learned;
  if (!learned) {
    auto wanted = model_options_of(o);
    if (std::holds_alternative<model::pretrained>(o.model)) {
      if (const auto why = optimizers::modules().misfit_of_pretrained(o.model, train))
        throw invalid_swarm("model", *why);
    }
    if (std::holds_alternative<dataset::csv>(o.data) ||
        std::holds_alternative<dataset::npz>(o.data) ||
        std::holds_alternative<dataset::pictures>(o.data)) {
      if (auto changed = optimizers::fit_layers(wanted, train)) data.remarks.push_back(*changed);
    }
    // A coordinator without a table knows the shape of a row, which is all that a model needs.
    std::optional<optimizers::dataset> blank;
    if (train.size() == 0 &&
        std::ranges::count(data.members, 0U, &optimizers::member_examples::nodes) > 0) {
      blank.emplace(train).inputs.resize(train.features);
      blank->targets.resize(1);
    }
    auto made = optimizers::make_model(wanted, blank ? *blank : train, own.embedder);
    if (!made) throw invalid_swarm("model", made.error());
    return for_rare_classes(*std::move(made), o, data);
  }
  if (learned->features() != train.features) {
    throw invalid_swarm("model", "it expects " + std::to_string(learned->features()) +
                                     " numbers per example, but data set '" + train.name +
                                     "' has " + std::to_string(train.features));
  }
  return for_rare_classes(std::move(learned), o, data);
} catch (const missing_module& absent) {
  throw invalid_swarm("model", absent.what());
}

/// Each member's own examples, which stand together, dealt out to its nodes.
optimizers::shares own_shares(const std::vector<optimizers::member_examples>& members,
                              std::size_t contributors) {
  optimizers::shares all;
  std::uint32_t next = 0;
  for (const auto& member : members) {
    const auto first = all.size();
    all.resize(first + member.nodes);
    for (std::size_t i = 0; i < member.train && member.nodes > 0; ++i) {
      all[first + i % member.nodes].push_back(next + static_cast<std::uint32_t>(i));
    }
    next += static_cast<std::uint32_t>(member.train);
  }
  if (all.size() != contributors) {
    throw invalid_swarm("data.path", "it has " + std::to_string(members.size()) + " tables for " +
                                         std::to_string(contributors) +
                                         " nodes (accepted: one table for each node)");
  }
  return all;
}

/// By node: its examples. Those who only listen hold none.
optimizers::shares divide(const optimizers::data_split& data, const plan& run) {
  const auto& o = run.options;
  const auto roster = run.roster();
  const auto contributors = o.nodes - roster.observers();
  optimizers::shares divided;
  if (o.privacy.enabled()) {
    divided = modules().private_shares(data, o, contributors);
  } else if (data.members.empty()) {
    auto dealt = optimizers::partition_indices(*data.train, o.partition, contributors, o.seed);
    if (!dealt) throw invalid_swarm("data.partition", optimizers::to_string(dealt.error()));
    divided = *std::move(dealt);
  } else {
    divided = own_shares(data.members, contributors);
  }
  if (contributors == o.nodes) return divided;
  optimizers::shares all(o.nodes);
  auto next = divided.begin();
  for (std::uint32_t i = 0; i < o.nodes; ++i) {
    if (!roster.observes({i})) all[i] = std::move(*next++);
  }
  return all;
}

std::optional<strategy::gradient> gradient_strategy(const swarm_options& o) {
  auto how = optimizers::local_optimizer(o.strategy);
  if (!how) return how;
  std::visit(
      [&o](auto& one) {
        auto& until = one.work.schedule.t_max;
        if (until == 0) until = o.rounds.max;
      },
      *how);
  return how;
}

/// Where only some parameters are learned, a model of these alone. Throws: invalid_swarm.
void leave_out_fixed(prepared& out, const strategy::gradient& how) {
  const auto& trainable = optimizers::work_of(how).trainable;
  if (trainable.empty()) return;
  check_names(*out.learned, trainable, "strategy.trainable");
  const auto part =
      std::make_shared<const optimizers::partial_model>(out.learned, trainable, out.run.initial);
  out.run.initial = part->part_of(out.run.initial);
  out.learned = part;
}

void add_learners(prepared& out, const plug_ins& own) {
  auto& run = out.run;
  const auto& o = run.options;
  out.data = load_data(o, own);
  reject_missing_codes(out.data, own);
  note_schema(run, out.data);
  keep_held_out_rows(run, out.data, own.resumed.get());
  split_off_validation(out);
  out.learned = model_for(o, own, out.data);
  const auto data = evaluated_part(out.data, o);
  auto divided = divide(data, run);
  for (const auto& share : divided) out.shares.push_back(share.size());

  require_memory_for_model(o, out.learned->dimension());
  if (own.check_size) own.check_size(out);
  run.initial = start_parameters(o, own, *out.learned);
  const auto how = fitted_to_data(gradient_strategy(o), data);
  if (!how && !own.learner) {
    throw invalid_swarm("strategy.kind", "a swarm optimizer needs an objective");
  }
  if (!own.learner) leave_out_fixed(out, *how);
  const auto learned = out.learned;  // by each node; what travels may be less, or more
  const auto start = run.initial;
  plan_device(out, own, data);
  const auto shares = std::make_shared<const optimizers::shares>(std::move(divided));
  auto learner = own.learner ? own.learner : library_learner(out, *how, shares);
  run.dimension = run.initial.size();
  if (o.evaluation.alone) {
    const auto shared =
        out.learned == learned
            ? nullptr
            : std::static_pointer_cast<const optimizers::partial_model>(out.learned);
    plan_training_alone(run, {learned, shared, data, shares, {}}, *how, start);
  }
  if (!o.radio.agents.empty()) learner = modules().with_agents(out, std::move(learner));
  learner = with_exchange(run, std::move(learner));
  if (o.privacy.protects_rows())
    learner = modules().with_row_privacy(out, *learned, *how, std::move(learner));
  add_validation(out);
  const auto judged = data.validation ? data.validation : data.test;
  run.evaluate = evaluator_for(out, *learned, judged);
  if (data.validation && data.test) {
    run.evaluate_on_test = evaluator_for(out, *learned, data.test);
    run.test_examples =
        std::min(data.test->size(), o.evaluation.samples > 0 ? o.evaluation.samples : SIZE_MAX);
  }
  run.examine = [learned = out.learned, test = data.test, scaled = data.target,
                 members = data.members, threshold = data.threshold,
                 most = o.evaluation.samples](const messages::tensor& model) {
    const auto* part = dynamic_cast<const optimizers::partial_model*>(learned.get());
    const auto& fitting =
        part != nullptr && model.size() != part->dimension() ? part->whole() : *learned;
    return optimizers::look_into(fitting, test.get(), most, model, scaled, members, threshold);
  };

  const auto taint = poisoner(out, own, data);
  const auto make = [=, train = data.train, test = judged, seed = o.seed,
                     test_max = o.evaluation.samples, threads = run.learning_threads,
                     device = run.device](node_id id, bool poisoned) {
    optimizers::shard examples{train, (*shares)[id.value]};
    if (poisoned) taint(examples, id);
    return learner({learned, std::move(examples), test, start},
                   {id, seed, test_max, *threads, device ? device->learner_of(id) : nullptr});
  };
  run.strategies = [make, taint, o](node_id id) -> std::unique_ptr<optimizers::strategy> {
    const bool poisons = taint && is_adversary(o, id);
    if (!poisons || o.adversaries.from_round.value <= 1) return make(id, poisons);
    return std::make_unique<late_poisoner>([make, id](bool poisoned) { return make(id, poisoned); },
                                           o.adversaries.from_round);
  };
}

}  // namespace starling::actors
