#include "deploy/config/key.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <list>

#include "deploy/config/key_registry.hpp"
#include "deploy/config/suggestions/nearest.hpp"

namespace starling::deploy {
namespace {

/// Which kinds a key belongs to, and what it is there when the file says nothing: asked of the key
/// itself, once for each kind.
std::vector<key::kind_default> defaults_of(const key& one, const key* chooser) {
  std::vector<key::kind_default> found;
  if (chooser == nullptr || chooser == &one) {
    found.push_back({"", one.write(swarm_options{}).value_or("")});
    return found;
  }
  for (const auto& alternative : chooser->alternatives) {
    swarm_options options;
    node word;
    word.what = node::kind::scalar;
    word.text = alternative.name;
    (void)chooser->read(word, {}, options);
    if (auto text = one.write(options)) found.push_back({alternative.name, *text});
  }
  return found;
}

/// Each key gets to know what chooses the kind of its section, and its defaults.
std::vector<key> completed(std::vector<key> all) {
  for (auto& one : all) {
    const auto chooser = std::ranges::find_if(
        all, [&](const key& k) { return k.chooses() && k.section == one.section; });
    if (chooser != all.end()) one.chooser = chooser->path;
    one.defaults = defaults_of(one, chooser == all.end() ? nullptr : &*chooser);
  }
  return all;
}

/// The last one holds; those before it are what some may still point into.
std::list<std::vector<key>>& tables() {
  static std::list<std::vector<key>> all{completed(library_keys())};
  return all;
}

bool is_below(std::string_view path, std::string_view section) {
  if (section.empty()) return path.find('.') == std::string_view::npos;
  return path.size() > section.size() + 1 && path.starts_with(section) &&
         path[section.size()] == '.' &&
         path.find('.', section.size() + 1) == std::string_view::npos;
}

std::string_view last_word(std::string_view path) {
  return path.substr(path.rfind('.') + 1);
}

}  // namespace

key described(key_head head, std::string type, std::string accepted, std::string sentence) {
  key made;
  made.who = head.who;
  made.holds = head.holds;
  made.applies_to = head.applies_to;
  auto& path = head.path;
  const std::size_t dot = path.rfind('.');
  made.section = path.substr(0, dot);
  made.name = path.substr(dot + 1);
  made.path = std::move(path);
  made.type = std::move(type);
  made.accepted = std::move(accepted);
  made.sentence = std::move(sentence);
  return made;
}

std::vector<key> library_keys() {
  const auto& added = module_keys();
  std::vector<key> all = swarm_keys();
  for (auto more :
       {coordination_keys(), if_present(added.objective), if_present(added.environment),
        learning_keys(), belief_keys(), suspicion_keys(), by_loss_keys(), server_keys(),
        exchange_keys(), if_present(added.privacy), if_present(added.secure_aggregation),
        adversary_keys(), link_keys(), operation_keys(), if_present(added.radio),
        if_present(added.hosts), program_keys(), script_keys(), split_keys()}) {
    std::ranges::move(more, std::back_inserter(all));
  }
  return all;
}

std::span<const key> keys() {
  return tables().back();
}

namespace {

std::vector<section> library_sections() {
  return {
      section{"swarm", "The name, size and random seed of the swarm."},
      section{"topology", "Which nodes exchange updates with each other."},
      section{"rounds",
              "When each round of training and aggregation closes, and when the run stops."},
      section{"coordination", "Whether the nodes agree on one model per round."},
      section{"objective",
              "The function to minimise, for runs that optimize instead of training a model."},
      section{"environment", "The world in which nodes act, for reinforcement learning."},
      section{"model", "The model to train."},
      section{"strategy", "How each node trains or searches locally between two exchanges."},
      section{"data", "The training and test data."},
      section{"data.partition",
              "How the training examples are split among the nodes (IID or non-IID)."},
      section{"aggregation", "How the received updates are aggregated into one model."},
      section{"aggregation.verify",
              "Verification of the objective values that swarm optimizers report."},
      section{"aggregation.weights",
              "The factors that are multiplied to give the weight of an update."},
      section{"aggregation.reputation",
              "Reputation scores, which track the behaviour of peers over the rounds."},
      section{"aggregation.by_loss",
              "A filter that evaluates updates on held-out data before aggregation."},
      section{"server", "The server optimizer, which applies the aggregate to the model."},
      section{"exchange", "Options that reduce communication or overlap it with training."},
      section{"secure_aggregation",
              "Masking of updates, so that only the mean of a bucket is seen."},
      section{"privacy", "Differential privacy for each training row, or for each member."},
      section{"adversaries", "Simulated Byzantine nodes and their attack."},
      section{"links", "The transport between the nodes of one process."},
      section{"links.emulate",
              "Network emulation: loss, latency, limited bandwidth and partitions."},
      section{"population", "Particles that start, stop or migrate during the run."},
      section{"checkpoint", "Checkpoints, from which a run can resume."},
      section{"compliance", "Encryption of a run's files, a log of data access, and retention."},
      section{"faults", "Fault injection. Nodes are numbered from 0, and rounds from 1."},
      section{"evaluation", "How often and on how much data the model is evaluated."},
      section{"supervision", "Restarts of crashed nodes. Other nodes keep running."},
      section{"heartbeat", "Heartbeats between nodes."},
      section{"radio", "Firmware agents, and their radio links."},
      section{"radio.mqtt", "How a gateway logs in to the MQTT broker of its agents."},
      section{"hosts", "The processes of a distributed swarm. `starling node` starts one host."},
      section{"program", "A federated program, which runs instead of a training."},
      section{"script", "A training script in Python, which runs once for each node."},
      section{"split", "A transformer that is split over several nodes."}};
}

/// As `tables`.
std::list<std::vector<section>>& section_tables() {
  static std::list<std::vector<section>> all{library_sections()};
  return all;
}

}  // namespace

std::span<const section> sections() {
  return section_tables().back();
}

void use_keys(std::vector<key> all) {
  tables().push_back(completed(std::move(all)));
  auto& known = section_tables().emplace_back(library_sections());
  for (const key& one : keys()) {
    if (one.chooses() && find_section(one.section) == nullptr)
      known.push_back({one.section, one.sentence});
  }
}

std::string why_keys_missing(std::string_view path) {
  const auto& added = module_keys();
  for (const auto& [start, group] : {std::pair("objective.", added.objective),
                                     {"environment.", added.environment},
                                     {"strategy.", added.search},
                                     {"rounds.until_return", added.until_return},
                                     {"privacy.", added.privacy},
                                     {"secure_aggregation.", added.secure_aggregation},
                                     {"radio.", added.radio},
                                     {"hosts.", added.hosts}}) {
    if (path.starts_with(start)) return group.why_missing();
  }
  return {};
}

const key* find_key(std::string_view path) {
  const auto found = std::ranges::find(keys(), path, &key::path);
  return found == keys().end() ? nullptr : &*found;
}

const section* find_section(std::string_view path) {
  const auto found = std::ranges::find(sections(), path, &section::path);
  return found == sections().end() ? nullptr : &*found;
}

std::vector<std::string> names_below(std::string_view path, const swarm_options* holding) {
  std::vector<std::string> names;
  for (const key& one : keys()) {
    if (one.section == path && !one.is_retired && (holding == nullptr || one.belongs(*holding))) {
      names.push_back(one.name);
    }
  }
  for (const section& one : sections()) {
    if (is_below(one.path, path)) names.emplace_back(last_word(one.path));
  }
  return names;
}

std::vector<std::string> kinds_of(std::string_view path) {
  std::vector<std::string> names;
  const key* one = find_key(path);
  if (one == nullptr) return names;
  for (const auto& alternative : one->alternatives) names.push_back(alternative.name);
  return names;
}

std::string key_called(std::string_view word) {
  auto name = synonym_of(word);
  if (name == "rounds") return "rounds.max";
  if (find_key(name) != nullptr) return name;
  if (find_key(name + ".kind") != nullptr) return name + ".kind";
  const auto found = std::ranges::find_if(
      keys(), [&](const key& one) { return one.name == name && one.name != "kind"; });
  return found == keys().end() ? std::string() : found->path;
}

std::string nearest_key(std::string_view path) {
  constexpr std::size_t considered_max = 100;
  if (path.size() > considered_max) return {};
  const std::string_view above = path.substr(0, path.size() - last_word(path).size());
  const std::string_view parent = above.substr(0, above.empty() ? 0 : above.size() - 1);
  if (parent.empty() && find_section(synonym_of(path)) == nullptr) {
    if (auto called = key_called(path); !called.empty()) return called;
  }
  if (parent.empty() || find_section(parent) != nullptr) {
    const std::string near = nearest(last_word(path), names_below(parent, nullptr));
    if (!near.empty()) return std::string(above) + near;
  }
  std::string best;
  std::size_t best_distance = 3;  // Two slips of the pen at most.
  const auto consider = [&](const std::string& known) {
    const std::size_t distance = edit_distance(path, known);
    if (distance < best_distance && distance * 2 < last_word(known).size() + 1) {
      best = known;
      best_distance = distance;
    }
  };
  for (const section& one : sections()) consider(one.path);
  for (const key& one : keys()) {
    if (!one.is_retired) consider(one.path);
  }
  if (!best.empty()) return best;
  for (const key& one : keys()) {  // The right word in the wrong section.
    if (one.name == synonym_of(last_word(path)) && !one.chooses()) return one.path;
  }
  return {};
}

}  // namespace starling::deploy
