#include "deploy/library/swarm_builder.hpp"

#include "actors/core/compatibility/swarm_facts.hpp"
#include "deploy/config/defaults.hpp"
#include "deploy/config/retired_keys.hpp"
#include "deploy/library/extension/extensions.hpp"
#include "deploy/library/whole_run.hpp"

namespace starling {

namespace {

/// Writes a choice down as the option that it names or as the plug-in that it is, in the place of
/// what the options had for the section.
template <class Option, class Own, class Place>
void choose(std::variant<Option, Own> choice, swarm_options& options, const char* section,
            Option& option, Place& own) {
  options.own.erase(section);
  deploy::mark_section_stated(options, section);
  if (auto* named = std::get_if<Option>(&choice)) {
    option = std::move(*named);
  } else {
    own = std::get<Own>(std::move(choice));
  }
}

}  // namespace

swarm::swarm(swarm_options options, actors::plug_ins own, transports::link_factory links)
    : options_(std::move(options)), own_(std::move(own)), links_(std::move(links)) {}
swarm::swarm(const swarm&) = default;
swarm::swarm(swarm&&) noexcept = default;
swarm& swarm::operator=(const swarm&) = default;
swarm& swarm::operator=(swarm&&) noexcept = default;
swarm::~swarm() = default;

training swarm::make(swarm_options options, actors::plug_ins own) const {
  constexpr std::size_t from_data = 0;
  constexpr std::size_t hidden_units = 128;
  if (auto* network = std::get_if<model::mlp>(&options.model); network && network->layers.empty())
    network->layers = {from_data, hidden_units, from_data};
  actors::run_settings settings;
  settings.links = links_;
  return {std::move(options), std::move(own), std::move(settings)};
}

training swarm::train(model_choice m, learner_choice s, data_choice d, partition::options p) const {
  auto options = options_;
  auto own = own_;
  choose(std::move(m), options, "model", options.model, own.learned);
  choose(std::move(s), options, "strategy", options.strategy, own.learner);
  choose(std::move(d), options, "data", options.data, own.data);
  options.partition = p;
  return make(std::move(options), std::move(own));
}

training swarm::minimise(objective_choice what, optimizer_choice how) const {
  auto options = options_;
  auto own = own_;
  choose(std::move(what), options, "objective", options.objective, own.objective);
  const auto* factory = std::get_if<actors::population_factory>(&how);
  if (factory == nullptr || *factory) {
    choose(std::move(how), options, "strategy", options.strategy, own.population);
  } else if (!options.needs_shared_search() || !strategy::as<strategy::swarm>(options.strategy)) {
    deploy::choose_default_optimizer(options, deploy::use_of_swarm(own));
  }
  return make(std::move(options), std::move(own));
}

training swarm::search(search_problem problem, optimizer_choice how) const {
  auto with_variables = *this;
  with_variables.options_.search.variables = std::move(problem.variables);
  with_variables.options_.search.constraints = std::move(problem.constraints);
  return with_variables.minimise(optimizers::black_box_of(std::move(problem.function)),
                                 std::move(how));
}

training swarm::learn(environment_choice where, strategy::options how) const {
  auto options = options_;
  auto own = own_;
  options.environment = environment::none{};
  choose(std::move(where), options, "environment", options.environment, own.environment);
  options.own.erase("strategy");
  deploy::mark_section_stated(options, "strategy");
  options.strategy = std::move(how);
  return make(std::move(options), std::move(own));
}

training swarm::fit(dataset::csv table) const {
  auto options = options_;
  options.own.erase("data");
  options.data = std::move(table);
  std::erase(options.defaults.stated_sections, "");  // a base value is no choice here
  return make(std::move(options), own_);
}

training swarm::train() const {
  return make(options_, own_);
}

training swarm::train(optimizers::strategy_factory strategies,
                      optimizers::evaluator evaluate) const {
  auto options = options_;
  auto own = own_;
  for (const auto* section : {"model", "strategy", "data", "objective"}) options.own.erase(section);
  own.strategies = std::move(strategies);
  own.evaluate = std::move(evaluate);
  return make(std::move(options), std::move(own));
}

training swarm::train(external_trainers trainers) const {
  auto with_clients = *this;
  with_clients.own_.external_clients = true;
  with_clients.own_.accepts_other_start = !trainers.initial.empty();
  with_clients.own_.initial = std::move(trainers.initial);
  return with_clients.train(std::move(trainers.make));
}

training swarm::compute(std::shared_ptr<const actors::program_inputs> inputs) const {
  auto own = own_;
  own.program = std::move(inputs);
  return make(options_, std::move(own));
}

swarm_builder::swarm_builder() {
  options_.defaults.stated_sections.clear();
}
swarm_builder::swarm_builder(swarm_options options) : options_(std::move(options)) {
  deploy::mark_all_stated(options_);
}
swarm_builder::swarm_builder(const swarm_builder&) = default;
swarm_builder::swarm_builder(swarm_builder&&) noexcept = default;
swarm_builder& swarm_builder::operator=(const swarm_builder&) = default;
swarm_builder& swarm_builder::operator=(swarm_builder&&) noexcept = default;
swarm_builder::~swarm_builder() = default;

swarm_builder swarm_builder::edition(unsigned number) && {
  return std::move(edition(number));
}
swarm_builder swarm_builder::host_list(std::vector<host_options> list) && {
  return std::move(host_list(std::move(list)));
}
swarm_builder swarm_builder::name(std::string value) && {
  return std::move(name(std::move(value)));
}
swarm_builder swarm_builder::nodes(std::size_t count) && {
  return std::move(nodes(count));
}
swarm_builder swarm_builder::seed(std::uint64_t value) && {
  return std::move(seed(value));
}
swarm_builder swarm_builder::topology(topology::options value) && {
  return std::move(topology(std::move(value)));
}
swarm_builder swarm_builder::topology(std::shared_ptr<const actors::topology> own) && {
  return std::move(topology(std::move(own)));
}
swarm_builder swarm_builder::aggregation(rule::options value) && {
  return std::move(aggregation(std::move(value)));
}
swarm_builder swarm_builder::aggregation(aggregation_options value) && {
  return std::move(aggregation(std::move(value)));
}
swarm_builder swarm_builder::aggregation(std::function<std::unique_ptr<aggregation::rule>()> own,
                                         std::size_t byzantine_max) && {
  return std::move(aggregation(std::move(own), byzantine_max));
}
swarm_builder swarm_builder::server(server::options value) && {
  return std::move(server(value));
}
swarm_builder swarm_builder::server(std::shared_ptr<const optimizers::server_step> own) && {
  return std::move(server(std::move(own)));
}
swarm_builder swarm_builder::secure_aggregation(secure_aggregation_options value) && {
  return std::move(secure_aggregation(value));
}
swarm_builder swarm_builder::exchange(exchange_options value) && {
  return std::move(exchange(std::move(value)));
}
swarm_builder swarm_builder::links(link::in_process value) && {
  return std::move(links(std::move(value)));
}
swarm_builder swarm_builder::links(transports::link_factory own) && {
  return std::move(links(std::move(own)));
}
swarm_builder swarm_builder::rounds(round_options value) && {
  return std::move(rounds(std::move(value)));
}
swarm_builder swarm_builder::coordination(coordination_options value) && {
  return std::move(coordination(std::move(value)));
}
swarm_builder swarm_builder::adversaries(std::size_t count, attack::options how) && {
  return std::move(adversaries(count, std::move(how)));
}
swarm_builder swarm_builder::adversaries(std::size_t count,
                                         std::shared_ptr<const aggregation::attack> own) && {
  return std::move(adversaries(count, std::move(own)));
}
swarm_builder swarm_builder::faults(fault_options value) && {
  return std::move(faults(std::move(value)));
}
swarm_builder swarm_builder::evaluation(evaluation_options value) && {
  return std::move(evaluation(std::move(value)));
}
swarm_builder swarm_builder::supervision(supervision_options value) && {
  return std::move(supervision(std::move(value)));
}
swarm_builder swarm_builder::heartbeat(heartbeat_options value) && {
  return std::move(heartbeat(std::move(value)));
}
swarm_builder swarm_builder::privacy(privacy_options value) && {
  return std::move(privacy(std::move(value)));
}
swarm_builder swarm_builder::compliance(compliance_options value) && {
  return std::move(compliance(std::move(value)));
}
swarm_builder swarm_builder::hosts(hosts_options value) && {
  return std::move(hosts(std::move(value)));
}

swarm_builder& swarm_builder::edition(unsigned number) & {
  if (number == 1) throw invalid_swarm(deploy::edition_path, deploy::edition_1_remedy());
  if (number != 2)
    throw invalid_swarm(deploy::edition_path, "there is no edition " + std::to_string(number));
  options_.defaults.named_edition = number;
  return *this;
}
swarm_builder& swarm_builder::host_list(std::vector<host_options> list) & {
  options_.hosts.list = std::move(list);
  return *this;
}
swarm_builder& swarm_builder::name(std::string value) & {
  options_.name = std::move(value);
  return *this;
}
swarm_builder& swarm_builder::nodes(std::size_t count) & {
  options_.nodes = count;
  options_.defaults.stated_keys.emplace_back("swarm.nodes");
  return *this;
}
swarm_builder& swarm_builder::seed(std::uint64_t value) & {
  options_.seed = value;
  return *this;
}
swarm_builder& swarm_builder::topology(topology::options value) & {
  deploy::mark_section_stated(options_, "topology");
  options_.topology = std::move(value);
  options_.own.erase("topology");
  own_.graph = nullptr;
  return *this;
}
swarm_builder& swarm_builder::topology(std::shared_ptr<const actors::topology> own) & {
  deploy::mark_section_stated(options_, "topology");
  options_.own.erase("topology");
  own_.graph = std::move(own);
  return *this;
}
swarm_builder& swarm_builder::aggregation(aggregation_options value) & {
  deploy::mark_section_stated(options_, "aggregation");
  options_.aggregation = std::move(value);
  own_.rules = nullptr;
  return *this;
}
swarm_builder& swarm_builder::aggregation(rule::options value) & {
  deploy::mark_section_stated(options_, "aggregation");
  options_.aggregation.rule = std::move(value);
  own_.rules = nullptr;
  return *this;
}
swarm_builder& swarm_builder::aggregation(std::function<std::unique_ptr<aggregation::rule>()> own,
                                          std::size_t byzantine_max) & {
  deploy::mark_section_stated(options_, "aggregation");
  own_.rules = std::move(own);
  own_.byzantine = byzantine_max;
  return *this;
}
swarm_builder& swarm_builder::server(server::options value) & {
  deploy::mark_section_stated(options_, "server");
  options_.server.step = value;
  own_.server = nullptr;
  return *this;
}
swarm_builder& swarm_builder::server(std::shared_ptr<const optimizers::server_step> own) & {
  deploy::mark_section_stated(options_, "server");
  own_.server = std::move(own);
  return *this;
}
swarm_builder& swarm_builder::secure_aggregation(secure_aggregation_options value) & {
  deploy::mark_section_stated(options_, "secure_aggregation");
  options_.secure_aggregation = value;
  return *this;
}
swarm_builder& swarm_builder::exchange(exchange_options value) & {
  deploy::mark_section_stated(options_, "exchange");
  options_.exchange = std::move(value);
  return *this;
}
swarm_builder& swarm_builder::links(link::in_process value) & {
  deploy::mark_section_stated(options_, "links");
  options_.emulate = std::move(value.emulate);
  links_ = nullptr;
  own_.has_links = false;
  return *this;
}
swarm_builder& swarm_builder::links(transports::link_factory own) & {
  deploy::mark_section_stated(options_, "links");
  links_ = std::move(own);
  own_.has_links = links_ != nullptr;
  return *this;
}
swarm_builder& swarm_builder::rounds(round_options value) & {
  deploy::mark_section_stated(options_, "rounds");
  options_.rounds = value;
  return *this;
}
swarm_builder& swarm_builder::adversaries(std::size_t count, attack::options how) & {
  deploy::mark_section_stated(options_, "adversaries");
  options_.adversaries = {count, how};
  own_.attack = nullptr;
  return *this;
}
swarm_builder& swarm_builder::adversaries(std::size_t count,
                                          std::shared_ptr<const aggregation::attack> own) & {
  deploy::mark_section_stated(options_, "adversaries");
  options_.adversaries.count = count;
  own_.attack = std::move(own);
  return *this;
}
swarm_builder& swarm_builder::faults(fault_options value) & {
  deploy::mark_section_stated(options_, "faults");
  options_.faults = std::move(value);
  return *this;
}
swarm_builder& swarm_builder::evaluation(evaluation_options value) & {
  deploy::mark_section_stated(options_, "evaluation");
  options_.evaluation = value;
  return *this;
}
swarm_builder& swarm_builder::supervision(supervision_options value) & {
  deploy::mark_section_stated(options_, "supervision");
  options_.supervision = value;
  return *this;
}
swarm_builder& swarm_builder::coordination(coordination_options value) & {
  deploy::mark_section_stated(options_, "coordination");
  options_.coordination = value;
  return *this;
}
swarm_builder& swarm_builder::heartbeat(heartbeat_options value) & {
  deploy::mark_section_stated(options_, "heartbeat");
  options_.heartbeat = value;
  return *this;
}
swarm_builder& swarm_builder::privacy(privacy_options value) & {
  deploy::mark_section_stated(options_, "privacy");
  options_.privacy = std::move(value);
  return *this;
}
swarm_builder& swarm_builder::compliance(compliance_options value) & {
  deploy::mark_section_stated(options_, "compliance");
  options_.compliance = std::move(value);
  return *this;
}
swarm_builder& swarm_builder::hosts(hosts_options value) & {
  deploy::mark_section_stated(options_, "hosts");
  options_.hosts = std::move(value);
  return *this;
}

swarm_builder& swarm_builder::split(split_options value) & {
  deploy::mark_section_stated(options_, "split");
  options_.split = std::move(value);
  if (options_.split.enabled() && options_.topology.index() == swarm_options().topology.index())
    options_.topology = starling::topology::mesh{};
  return *this;
}

swarm_builder swarm_builder::split(split_options value) && {
  return std::move(split(std::move(value)));
}

swarm swarm_builder::build() const {
  deploy::check_bounds(options_);
  auto effective = options_;
  deploy::apply_defaults(effective,
                         {.own_topology = own_.graph != nullptr, .own_links = own_.has_links});
  if (options_.program.enabled())
    return {std::move(effective), own_, links_};  // its run checks the rest
  // `train` and `minimise` may replace the task, so the swarm is checked with the default one.
  auto options = effective;
  for (const auto* section : {"model", "strategy", "data", "objective"}) options.own.erase(section);
  options.strategy = strategy::sgd{};
  options.objective = objective::none{};
  options.search = {};
  options.own.erase("environment");
  options.environment = environment::none{};
  const auto own = deploy::plug_ins_for(options, own_);
  actors::plan_swarm(std::move(options), own, {.known = actors::run_context::stage::swarm});
  return {std::move(effective), own_, links_};
}

}  // namespace starling
