#pragma once

#include <any>
#include <concepts>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "actors/system/native_tasks.hpp"
#include "deploy/library/extension/extension.hpp"
#include "deploy/library/extension/setting.hpp"
#include "messages/compression/own_codec.hpp"

namespace starling::programs {
struct component_type;
struct operator_type;
}  // namespace starling::programs

namespace starling {

/// What a program adds to swarm files: kinds of its own, by name, with keys of their own.
///
/// ```cpp
/// struct net { std::size_t width = 12; };
/// extensions mine;
/// mine.model<net>("my_net", "one hidden layer",
///                 {setting::whole("width", &net::width, 1, 1'000, "Hidden units.")},
///                 [](const net& with, const optimizers::dataset& learned) {
///                   return std::make_shared<my_net>(learned.features, with.width);
///                 });
/// ```
///
/// `model: {kind: my_net, width: 20}` is understood then. Without settings, `make` takes none and
/// there are no keys. What `make` throws as `invalid_swarm` is told with the place in the file.
class extensions {
 public:
  template <class Settings>
  using keys = std::vector<setting::key<Settings>>;
  using dataset = optimizers::dataset;

  /// `make(settings, training examples)`: a std::shared_ptr to an optimizers::model.
  template <class Settings, std::invocable<const Settings&, const dataset&> Make>
  extensions& model(std::string name, std::string sentence, keys<Settings> all, Make make) {
    return add<Settings>("model", std::move(name), std::move(sentence), std::move(all),
                         [make](const Settings& with, const auto&, actors::plug_ins& own) {
                           own.make_learned = [=](const dataset& train) {
                             return make(with, train);
                           };
                         });
  }
  template <std::invocable<const dataset&> Make>
  extensions& model(std::string name, std::string sentence, Make make) {
    return model<nothing>(std::move(name), std::move(sentence), {},
                          [make](const nothing&, const dataset& train) { return make(train); });
  }

  /// How a node learns a model. `make(settings, learning_task, learner_options)`: a std::unique_ptr
  /// to an optimizers::strategy.
  template <class Settings, class Make>
  requires std::invocable<Make, const Settings&, optimizers::learning_task,
                          const optimizers::learner_options&>
      extensions& learner(std::string name, std::string sentence, keys<Settings> all, Make make) {
    return add<Settings>("strategy", std::move(name), std::move(sentence), std::move(all),
                         [make](const Settings& with, const auto& options, actors::plug_ins& own) {
                           need_objective(options, false);
                           own.learner = [=](optimizers::learning_task task,
                                             const optimizers::learner_options& node) {
                             return make(with, std::move(task), node);
                           };
                         });
  }
  template <std::invocable<optimizers::learning_task, const optimizers::learner_options&> Make>
  extensions& learner(std::string name, std::string sentence, Make make) {
    return learner<nothing>(
        std::move(name), std::move(sentence), {},
        [make](const nothing&, optimizers::learning_task task,
               const optimizers::learner_options& node) { return make(std::move(task), node); });
  }

  /// How particles look for the least value of an objective. `make(settings, population_task)`: a
  /// std::unique_ptr to an optimizers::population.
  template <class Settings, std::invocable<const Settings&, optimizers::population_task> Make>
  extensions& optimizer(std::string name, std::string sentence, keys<Settings> all, Make make) {
    return add<Settings>("strategy", std::move(name), std::move(sentence), std::move(all),
                         [make](const Settings& with, const auto& options, actors::plug_ins& own) {
                           need_objective(options, true);
                           own.population = [=](optimizers::population_task task) {
                             return make(with, std::move(task));
                           };
                         });
  }
  template <std::invocable<optimizers::population_task> Make>
  extensions& optimizer(std::string name, std::string sentence, Make make) {
    return optimizer<nothing>(
        std::move(name), std::move(sentence), {},
        [make](const nothing&, optimizers::population_task task) { return make(std::move(task)); });
  }

  /// Whom to believe; goes with `aggregation.byzantine` and the steps before a rule.
  /// `make(settings)`: a std::unique_ptr to an aggregation::rule.
  template <class Settings, std::invocable<const Settings&> Make>
  extensions& rule(std::string name, std::string sentence, keys<Settings> all, Make make) {
    auto made =
        described<Settings>("aggregation", std::move(name), std::move(sentence), std::move(all));
    made.make_rule = [make](const std::any& with) -> std::unique_ptr<aggregation::rule> {
      return make(std::any_cast<const Settings&>(with));
    };
    return add(std::move(made));
  }
  template <std::invocable<> Make>
  extensions& rule(std::string name, std::string sentence, Make make) {
    return rule<nothing>(std::move(name), std::move(sentence), {},
                         [make](const nothing&) { return make(); });
  }

  /// How adversaries lie: `adversaries: {count: 2, attack: NAME}`. `make(settings)`: a
  /// std::shared_ptr to an aggregation::attack.
  template <class Settings, std::invocable<const Settings&> Make>
  extensions& attack(std::string name, std::string sentence, keys<Settings> all, Make make) {
    return add<Settings>("adversaries", std::move(name), std::move(sentence), std::move(all),
                         [make](const Settings& with, const auto&, actors::plug_ins& own) {
                           own.attack = make(with);
                         });
  }
  template <std::invocable<> Make>
  extensions& attack(std::string name, std::string sentence, Make make) {
    return attack<nothing>(std::move(name), std::move(sentence), {},
                           [make](const nothing&) { return make(); });
  }

  /// `make(settings)`: a std::shared_ptr to an optimizers::objective.
  template <class Settings, std::invocable<const Settings&> Make>
  extensions& objective(std::string name, std::string sentence, keys<Settings> all, Make make) {
    return add<Settings>("objective", std::move(name), std::move(sentence), std::move(all),
                         [make](const Settings& with, const auto&, actors::plug_ins& own) {
                           own.objective = make(with);
                         });
  }
  template <std::invocable<> Make>
  extensions& objective(std::string name, std::string sentence, Make make) {
    return objective<nothing>(std::move(name), std::move(sentence), {},
                              [make](const nothing&) { return make(); });
  }

  /// `make(settings)`: a std::unique_ptr to a new optimizers::environment.
  template <class Settings, std::invocable<const Settings&> Make>
  extensions& environment(std::string name, std::string sentence, keys<Settings> all, Make make) {
    return add<Settings>("environment", std::move(name), std::move(sentence), std::move(all),
                         [make](const Settings& with, const auto&, actors::plug_ins& own) {
                           own.environment = [=] { return make(with); };
                         });
  }
  template <std::invocable<> Make>
  extensions& environment(std::string name, std::string sentence, Make make) {
    return environment<nothing>(std::move(name), std::move(sentence), {},
                                [make](const nothing&) { return make(); });
  }

  /// `make(settings, seed of the swarm)`: an optimizers::data_split.
  template <class Settings, std::invocable<const Settings&, std::uint64_t> Make>
  extensions& data(std::string name, std::string sentence, keys<Settings> all, Make make) {
    return add<Settings>("data", std::move(name), std::move(sentence), std::move(all),
                         [make](const Settings& with, const auto& options, actors::plug_ins& own) {
                           own.data = make(with, options.seed);
                         });
  }
  template <std::invocable<std::uint64_t> Make>
  extensions& data(std::string name, std::string sentence, Make make) {
    return data<nothing>(std::move(name), std::move(sentence), {},
                         [make](const nothing&, std::uint64_t seed) { return make(seed); });
  }

  /// `make(settings, nodes, seed of the swarm)`: a std::shared_ptr to an actors::topology.
  template <class Settings, std::invocable<const Settings&, std::size_t, std::uint64_t> Make>
  extensions& topology(std::string name, std::string sentence, keys<Settings> all, Make make) {
    return add<Settings>("topology", std::move(name), std::move(sentence), std::move(all),
                         [make](const Settings& with, const auto& options, actors::plug_ins& own) {
                           own.graph = make(with, options.nodes, options.seed);
                         });
  }
  template <std::invocable<std::size_t, std::uint64_t> Make>
  extensions& topology(std::string name, std::string sentence, Make make) {
    return topology<nothing>(std::move(name), std::move(sentence), {},
                             [make](const nothing&, std::size_t nodes, std::uint64_t seed) {
                               return make(nodes, seed);
                             });
  }

  /// A section of its own in swarm files, which `NAME: {enabled: true}` turns on. Before each such
  /// run, `attach(settings, swarm_options, actors::plug_ins&)` checks the options, and adds round
  /// stages and metrics. A resume and all hosts of a run need the same settings.
  template <class Settings,
            std::invocable<const Settings&, const swarm_options&, actors::plug_ins&> Attach>
  extensions& module(std::string name, std::string sentence, keys<Settings> all, Attach attach) {
    return add<Settings>(std::move(name), "true", std::move(sentence), std::move(all), attach,
                         true);
  }

  /// A compressor of bytes, without loss, as the last step of `hosts.compression`. All hosts of a
  /// swarm that names it have it.
  extensions& codec(messages::own_codec codec, std::string sentence) {
    codecs_.emplace_back(std::move(codec), std::move(sentence));
    return *this;
  }

  /// What jobs name as `task`: the bytes of a shard in, bytes out; of a sum, an int32. This
  /// program's `worker` runs it in a process without files or sockets, within the job's memory and
  /// time.
  extensions& task(std::string name, std::function<std::string(std::string_view)> work) {
    tasks_.insert_or_assign(std::move(name), std::move(work));
    return *this;
  }
  [[nodiscard]] const actors::native_tasks& tasks() const { return tasks_; }

  /// A component or an operator of federated programs, which need the option STARLING_ONNX. Once
  /// installed, it stays registered. See actors/program/components/registry.hpp.
  extensions& component(const programs::component_type& type);
  extensions& program_operator(const programs::operator_type& type);

  /// From now on all swarm files that this process reads may name these, and none that were
  /// installed before. To be called before other threads read any; `program` does it.
  ///
  /// Throws: std::invalid_argument where a name is no word (a-z, 0-9 and _), or taken.
  void install() const;

 private:
  struct nothing {};

  template <class Settings>
  static deploy::extension described(std::string section, std::string name, std::string sentence,
                                     keys<Settings> all) {
    deploy::extension made{
        std::move(section), std::move(name), std::move(sentence), Settings{}, {}, {}, {}};
    for (auto& one : all) {
      made.keys.push_back({one.described,
                           [read = one.read](const deploy::node& from,
                                             const std::filesystem::path& folder, std::any& into) {
                             return read(from, folder, std::any_cast<Settings&>(into));
                           },
                           [write = one.write](const std::any& held) {
                             return write(std::any_cast<const Settings&>(held));
                           }});
    }
    return made;
  }

  template <class Settings, class Plug>
  extensions& add(std::string section, std::string name, std::string sentence, keys<Settings> all,
                  Plug plug, bool own_section = false) {
    auto made = described<Settings>(std::move(section), std::move(name), std::move(sentence),
                                    std::move(all));
    made.own_section = own_section;
    made.plug = [plug](const std::any& with, const swarm_options& options, actors::plug_ins& own) {
      plug(std::any_cast<const Settings&>(with), options, own);
    };
    return add(std::move(made));
  }

  extensions& add(deploy::extension made);
  /// Throws: invalid_swarm unless there is an objective, or none.
  static void need_objective(const swarm_options& options, bool needed);

  deploy::extension_list all_;
  actors::native_tasks tasks_;
  std::vector<std::pair<messages::own_codec, std::string>> codecs_;
  std::vector<std::function<void()>> registrations_;
};

}  // namespace starling

namespace starling::deploy {

/// Adds what the kinds that a program has installed put into the place of the library's, where the
/// options name them. Throws: invalid_swarm, also where a kind is not there.
actors::plug_ins plug_ins_for(const swarm_options& options, actors::plug_ins own = {});

}  // namespace starling::deploy
