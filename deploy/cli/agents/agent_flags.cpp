#include "deploy/cli/agents/agent_flags.hpp"

#include <unistd.h>

#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/config/document.hpp"
#include "deploy/config/quantity.hpp"
#include "deploy/config/suggestions/nearest.hpp"
#include "deploy/config/value.hpp"

namespace starling::deploy {

namespace {

/// By their keys in a file, such as sync_interval.
using flags_by_key = std::map<std::string, CLI::Option*>;

void set_unless_given(CLI::Option& flag, const std::vector<std::string>& values,
                      const std::string& origin) {
  if (flag.count() > 0 || values.empty()) return;
  try {
    flag.add_result(values)->run_callback();
  } catch (const CLI::ParseError& error) {
    throw CLI::ValidationError(origin, error.what());
  }
}

void read_agent_variables(const std::string& command, const flags_by_key& flags) {
  const auto prefix = environment_name(command + '.');
  std::vector<std::string> known;
  for (const auto& entry : flags) {
    const auto& name = known.emplace_back(environment_name((command + '.').append(entry.first)));
    const char* value = std::getenv(name.c_str());
    if (value != nullptr && *value != '\0') set_unless_given(*entry.second, {value}, name);
  }
  // No error, because Kubernetes sets such variables for a service named starling-coordinator.
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string name(*entry, std::strcspn(*entry, "="));
    if (!name.starts_with(prefix) || std::ranges::count(known, name) > 0) continue;
    if (name.find("_PORT") == name.npos && name.find("_SERVICE_") == name.npos)
      log_line(("warning: " + name).append(" is ignored").append(did_you_mean(name, known)));
  }
}

/// Paths are relative to the file.
std::vector<std::string> values_in_agent_file(const node& value, const CLI::Option& flag,
                                              const std::filesystem::path& file,
                                              const std::string& origin) {
  const bool is_list = value.what == node::kind::sequence && flag.get_items_expected_max() > 1;
  const bool is_path = flag.get_type_name() == "FILE" || flag.get_type_name() == "DIR";
  std::vector<std::string> values;
  for (const auto& one : is_list ? value.children : std::vector{value}) {
    if (one.what != node::kind::scalar || one.text.empty())
      throw CLI::ValidationError(origin, "expected a value, found " + describe(one));
    const bool is_relative = is_path && !one.text.starts_with('~');
    values.push_back(is_relative ? (file.parent_path() / one.text).string() : one.text);
  }
  return values;
}

void read_agent_file(const std::string& file, flags_by_key flags) {
  const auto root = parse_document_file(file, "a file of options");
  if (!root) throw CLI::ValidationError(to_string(root.error()));
  if (root->what != node::kind::map && root->what != node::kind::null)
    throw CLI::ValidationError(file, "expected lines of KEY: VALUE, found " + describe(*root));
  flags.erase("config");
  std::vector<std::string> known;
  for (const auto& entry : flags) known.push_back(entry.first);
  for (const auto& value : root->children) {
    const auto origin =
        (file + ':').append(std::to_string(value.key_line)).append(": ").append(value.key);
    const auto flag = flags.find(value.key);
    if (flag == flags.end()) {
      throw CLI::ValidationError(origin, "unknown key" + did_you_mean(value.key, known) +
                                             " (accepted: " + listed(known) + ')');
    }
    set_unless_given(*flag->second, values_in_agent_file(value, *flag->second, file, origin),
                     origin);
  }
}

void add_knowledge_flags(CLI::App& command, knowledge::agent_options& into) {
  const auto set_interval = [&into](const std::string& text) {
    const auto read = read_quantity(text == "0" ? "0s" : text, durations());
    if (!read.value) throw CLI::ValidationError("--sync-interval", read.why);
    into.sync_interval = std::chrono::microseconds(*read.value);
  };
  command
      .add_option_function<std::string>(
          "--sync-interval", set_interval,
          "How often writes are sent, from `10ms` to `1h`. With 0, each is sent at once")
      ->default_str("1s")
      ->type_name("DURATION");
  const auto set_transport = [&into](const std::string& word) {
    using enum knowledge::agent_transport;
    into.transport = word == "shm" ? shared_memory : websocket;
  };
  command
      .add_option_function<std::string>(
          "--transport", set_transport,
          "With `shm`, logs travel through shared memory on one machine. A coordinator then "
          "accepts both transports")
      ->check(one_word_of({"websocket", "shm"}))
      ->default_str("websocket")
      ->type_name("WORD");
  command
      .add_option("--byzantine", into.byzantine,
                  "Number of agents that may lie about patterns. Default: the coordinator's "
                  "number, the one that the folder has kept, or 0")
      ->check(whole_number(0, knowledge::byzantine_authors_max))
      ->type_name("N");
  command
      .add_option_function<std::string>(
          "--model", [&into](const std::string& path) { into.model = path; },
          "ONNX model that embeds texts, the same for all agents. Default: the hashing embedder")
      ->type_name("FILE");
  add_count(command, "--dimension", into.dimension,
            "Length of the vectors, the same for all agents. With 0, the embedder's own", 0,
            knowledge::dimension_max);
  command.add_flag("--tiers", into.tiers, "Keep rarely recalled vectors in memory as short codes");
}

void add_learning_flags(CLI::App& command, knowledge::agent_options& into) {
  command.add_flag("--reembed", into.reembed,
                   "Let the folder change to this embedder, and embed its texts again");
  command
      .add_option("--text-prefix", into.text_prefix,
                  "What the model needs before a stored text, such as `passage: ` for E5")
      ->type_name("TEXT");
  command
      .add_option("--query-prefix", into.query_prefix,
                  "What the model needs before a query, such as `query: ` for E5")
      ->type_name("TEXT");
  command
      .add_option("--step", into.step,
                  "Least weight of a new observation, from 0 to 1. With 0, rewards are plain means")
      ->capture_default_str()
      ->type_name("X");
}

}  // namespace

void add_agent_flags(CLI::App& command, agent_flags& into) {
  command
      .add_option("--config", into.config,
                  "YAML file with values for these options, such as `sync_interval: 2s`")
      ->type_name("FILE");
  command.add_option("--id", into.options.name, "Name shown on the coordinator's page")
      ->capture_default_str()
      ->type_name("NAME");
  add_knowledge_flags(command, into.options);
  add_learning_flags(command, into.options);
  command
      .add_option("--gun", into.gun.address,
                  "Serve part of the graph to GUN clients at this address. A port alone is on "
                  "127.0.0.1")
      ->type_name("ADDRESS");
  command
      .add_option("--gun-prefix", into.gun.prefix,
                  "The node that GUN clients may read and write, with all nodes below it")
      ->type_name("NAME");
  command
      .add_option("--gun-origin", into.gun.origins,
                  "Origin whose pages may use the GUN relay, besides those on loopback")
      ->allow_extra_args(false)
      ->type_name("URL");
  command.add_flag("--verbose", into.verbose, "Also log connections and bans");
  add_log_flag(command);
  command.footer("An option that is not given is read from its variable, such as `" +
                 environment_name(command.get_name() + ".sync_interval") +
                 "`, and then from the `--config` file.");
}

void complete_agent_flags(CLI::App& command, agent_flags& flags) {
  flags_by_key by_key;
  for (CLI::Option* flag : command.get_options()) {
    auto key = flag->get_lnames().front();
    std::ranges::replace(key, '-', '_');
    if (key != "help") by_key[key] = flag;
  }
  read_agent_variables(command.get_name(), by_key);
  if (!flags.config.empty()) read_agent_file(flags.config, by_key);
  if (flags.gun.address.empty() != flags.gun.prefix.empty())
    throw CLI::ValidationError("--gun and --gun-prefix need each other");
  if (flags.gun.address.empty() && !flags.gun.origins.empty())
    throw CLI::ValidationError("--gun-origin needs --gun");
  flags.options.log = [verbose = flags.verbose](const std::string& line) {
    if (verbose || line.starts_with("warning: ")) log_line(line);
  };
}

std::unique_ptr<knowledge::gun_relay> start_gun_relay(knowledge::agent& local,
                                                      const agent_flags& flags) {
  if (flags.gun.address.empty()) return nullptr;
  auto relay = std::make_unique<knowledge::gun_relay>(local, flags.gun);
  log_line("GUN relay at " + relay->url());
  return relay;
}

void run_agent_command(const std::function<void()>& run) {
  heed_end_signals();
  work_has_begun();
  try {
    run();
  } catch (const knowledge::agent_error& error) {
    if (error.kind == knowledge::fault::storage) throw;
    throw CLI::ValidationError(error.what());
  } catch (const std::invalid_argument& error) {
    throw CLI::ValidationError(error.what());
  }
}

}  // namespace starling::deploy
