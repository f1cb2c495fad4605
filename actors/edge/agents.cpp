#include "actors/edge/agents.hpp"

#include "actors/core/plan/registry.hpp"
#include "actors/edge/gateway/radio_link_actor.hpp"
#include "actors/edge/gateway/stand_in.hpp"
#include "optimizers/core/federated/wrapping_strategy.hpp"
#include "optimizers/core/models/mlp.hpp"

namespace starling::actors {

namespace {

/// The node's own learner holds the model, judges it and writes it down, but never works.
class learner_in_firmware final : public optimizers::wrapping_strategy<> {
 public:
  learner_in_firmware(std::unique_ptr<optimizers::strategy> inner,
                      std::shared_ptr<stand_in> firmware)
      : wrapping_strategy(std::move(inner)), firmware_(std::move(firmware)) {}
  optimizers::proposal propose(messages::round_number /*round*/) override {
    return firmware_->propose(parameters());
  }
  [[nodiscard]] messages::sample_count worked() const override { return firmware_->worked(); }

 private:
  std::shared_ptr<stand_in> firmware_;
};

void agents_need(bool there, const char* key, const std::string& what) {
  if (!there) throw invalid_swarm(key, "radio.agents need " + what);
}

optimizers::small_mlp model_for_agents(const prepared& out) {
  agents_need(out.data.train->classes > 0, "data.regression",
              "classes, and the label is a quantity; if its numbers stand for classes, set "
              "data.regression: false");
  const auto* dense = dynamic_cast<const optimizers::mlp*>(out.learned.get());
  const auto blocks = out.learned->layout();
  const bool hidden =
      dense != nullptr && blocks.size() == 4 && dense->hidden() == model::activation::relu;
  const optimizers::small_mlp net{out.learned->features(), hidden ? blocks[1].shape[0] : 0,
                                  out.data.train->classes};
  agents_need(dense != nullptr && net.fits() && net.dimension() == dense->dimension(), "model",
              "softmax, or an mlp with one hidden layer of ReLUs: at most " +
                  std::to_string(messages::agent_width_max) + " inputs and hidden units, and " +
                  std::to_string(messages::agent_classes_max) + " classes");
  return net;
}

void check_swarm_for_agents(const plan& run) {
  const auto& o = run.options;
  agents_need(o.radio.agents.size() <= o.nodes, "swarm.nodes", "a node each");
  const auto& sgd = std::get<strategy::sgd>(o.strategy);
  const auto& work = sgd.work;
  agents_need(work.batch * work.local_steps <= messages::agent_steps_max, "strategy.local_steps",
              "at most " + std::to_string(messages::agent_steps_max) + " for batch × local_steps");
  agents_need(sgd.learning_rate <= static_cast<float>(work.batch), "strategy.learning_rate",
              "at most 1 for learning_rate / batch");
}

/// One sentence, or nothing.
std::string refuse_agent(const agent_options& one, const radio_options& all,
                         std::size_t dimension) {
  const auto& profile = profile_of(one);
  const auto at_most = [&](std::size_t n) {
    return std::string(profile.name) + " has at most " + std::to_string(n);
  };
  if (std::ranges::count(all.agents, one.name, &agent_options::name) > 1)
    return "another has that name";
  if (dimension > profile.parameters_max)
    return at_most(profile.parameters_max) + " parameters, and the model " +
           std::to_string(dimension);
  if (one.top_k > profile.gradients_max) return at_most(profile.gradients_max) + " for top_k";
  const auto unusable = [&](std::size_t rate,
                            std::span<const transports::lora_data_rate> rates) -> std::string {
    if (rate < rates.size() && (rates[rate].payload_max > 0 || one.kind != link::radio_class::lora))
      return {};
    return " is " +
           std::to_string(std::ranges::count(rates, 0U, &transports::lora_data_rate::payload_max)) +
           " … " + std::to_string(rates.size() - 1) + " in this region" +
           (rate < 2 && rates[2].payload_max > 0 ? ", or from 0 with dwell_limit: false" : "");
  };
  if (!one.dwell_limit && all.region == link::lora_region::us915)
    return "us915 always has its dwell limit (accepted: dwell_limit: true)";
  if (const auto why = unusable(one.data_rate, transports::data_rates(all.region, one.dwell_limit));
      !why.empty())
    return "data_rate" + why;
  if (one.downlink_rate) {
    if (const auto why =
            unusable(*one.downlink_rate, transports::downlink_rates(all.region, one.dwell_limit));
        !why.empty())
      return "downlink_rate" + why;
  }
  if (one.emulated()) return {};
  if (one.adaptive || one.loss > 0 || one.load > 0 || one.gap.count() > 0 || one.reboots_in > 0 ||
      one.silent_from > 0) {
    return "adaptive, loss, load, gap, reboots_in and silent_from are for emulated agents";
  }
  if (one.streamed && (one.kind != link::radio_class::wire || one.uses_mqtt())) {
    return "samples are streamed in the clear, so over a wire alone (accepted: samples: own)";
  }
  return {};
}

/// Two hosts may each have a port of the same name.
std::vector<const agent_options*> agents_at_port_of(std::size_t agent, const swarm_options& swarm) {
  const auto& all = swarm.radio.agents;
  std::size_t first = 0, end = all.size();
  for (const auto& host : swarm.hosts.list) {
    if (agent < first + host.nodes) {
      end = std::min(end, first + host.nodes);
      break;
    }
    first += host.nodes;
  }
  std::vector<const agent_options*> found;
  for (auto i = first; i < end; ++i) {
    if (all[i].port == all[agent].port) found.push_back(&all[i]);
  }
  return found;
}

/// One sentence, or nothing.
std::string refuse_modem(const agent_options& one,
                         const std::vector<const agent_options*>& at_port) {
  const bool is_kiss = one.modem == link::modem_kind::kiss;
  if (one.emulated()) return is_kiss ? "modem: kiss needs a real port" : "";
  if (is_kiss && (one.uses_mqtt() || one.kind == link::radio_class::ble))
    return "modem: kiss needs /dev/TTY, tcp:// or unix: as port, and another link than ble";
  const auto& first = *at_port.at(0);
  const bool is_shared = at_port.size() > 1;
  if (one.streamed && (is_kiss || is_shared))
    return "samples can be streamed only over a cable of its own (accepted: samples: own)";
  if (&first == &one) return {};
  if (one.network_server != link::network_server::none || one.kind == link::radio_class::ble)
    return first.name + " has the same port, but with ble or a network_server each needs its own";
  const auto modem_fields = [](const agent_options& a) {
    return std::tie(a.kind, a.modem, a.baud, a.data_rate, a.downlink_rate, a.dwell_limit,
                    a.network_server);
  };
  if (modem_fields(one) == modem_fields(first)) return {};
  return "it shares its port with " + first.name +
         ", so both need the same link, modem, baud, data_rate, downlink_rate and dwell_limit";
}

}  // namespace

learner_factory with_agents(prepared& out, learner_factory learner) {
  if (out.run.options.radio.agents.empty()) return learner;
  check_swarm_for_agents(out.run);
  const auto net = model_for_agents(out);
  const auto swarm = std::make_shared<const swarm_options>(out.run.options);
  const auto boards = std::make_shared<gateway>(swarm, net);
  out.run.boards = boards;
  for (const auto& one : swarm->radio.agents) {
    for (const auto& why : {refuse_agent(one, swarm->radio, net.dimension()),
                            refuse_modem(one, agents_at_port_of(out.run.agents.size(), *swarm))}) {
      if (!why.empty()) throw invalid_swarm("radio.agents", one.name + ": " + why);
    }
    duty_cycle_of(one, swarm->radio);  // rejects an unlawful channel
    const messages::node_id board{static_cast<std::uint32_t>(out.run.agents.size())};
    out.run.agents.push_back(std::make_shared<stand_in>(swarm, board, boards));
  }
  return [learner = std::move(learner), agents = out.run.agents, swarm](
             optimizers::learning_task task,
             const optimizers::learner_options& o) -> std::unique_ptr<optimizers::strategy> {
    const auto i = o.node.value;
    if (i >= agents.size()) return learner(std::move(task), o);
    if (swarm->radio.agents[i].lies) task.examples.flip_labels = true;
    agents[i]->draw_samples_from(task.examples);
    return std::make_unique<learner_in_firmware>(learner(std::move(task), o), agents[i]);
  };
}

void register_edge(registry& into) {
  into.with_agents = with_agents;
  into.spawn_radio_links = spawn_radio_links;
  into.as_worker = [](stand_in* one) -> remote_worker* { return one; };
}

}  // namespace starling::actors
