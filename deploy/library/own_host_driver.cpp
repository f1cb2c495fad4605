#include "deploy/library/own_host_driver.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <utility>

#include "actors/audit/encryption/sealed_records.hpp"
#include "actors/audit/retention/retention_record.hpp"
#include "actors/core/task/learning.hpp"
#include "actors/network/host/bulk/protocol_version.hpp"
#include "actors/network/host/caf/tls_files_driver.hpp"
#include "actors/network/host/evidence/list_witness.hpp"
#include "actors/network/host/guests/seat.hpp"
#include "actors/network/host/settings/host_counters.hpp"
#include "actors/network/host/wire/address.hpp"
#include "actors/network/host/wire/admission.hpp"
#include "actors/network/membership/host_quorum.hpp"
#include "actors/system/output_directory_driver.hpp"
#include "actors/system/private_file_driver.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/host_list_files_driver.hpp"
#include "deploy/library/state/compliance_driver.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/library/state/script_code.hpp"
#include "deploy/library/state/swarm_identity.hpp"
#include "deploy/report/figures/figures.hpp"
#include "deploy/report/run_directory.hpp"
#include "messages/codec/decode.hpp"
#include "messages/codec/encode.hpp"
#include "messages/types/blake3.hpp"
#include "optimizers/core/data/load.hpp"
#include "optimizers/core/data/typed_schema.hpp"
#include "optimizers/networks/pretrained/pretrained_model.hpp"

namespace starling::deploy {

namespace {

namespace fs = std::filesystem;

using own_settings = messages::result<std::shared_ptr<const actors::host_settings>, host_error>;

messages::failure<host_error> flag_error(const char* name, std::string why) {
  return {{name, {}, std::move(why)}};
}
messages::failure<host_error> file_key(const char* name, std::string why) {
  return {{{}, name, std::move(why)}};
}

std::string names(const std::vector<host_options>& hosts) {
  std::string all;
  for (const auto& host : hosts) all += (all.empty() ? "" : ", ") + host.name;
  return all;
}

messages::registration introduction(const messages::identity& self, const host_options& host,
                                    const actors::plan& run, const host_flags& flags) {
  messages::registration_terms terms;
  terms.roles = actors::roles_of(host);
  // A guest has the file from a member: what it would say of it has no room beside its invitation.
  terms.capabilities =
      flags.invitation.empty()
          ? file_marks(run.options, run.environment_description + run.environment_keys,
                       flags.start_fingerprint)
          : flags.invitation;
  terms.capabilities.emplace_back("xchacha20-poly1305");
  terms.capabilities.emplace_back(actors::protocol_v2_capability);
  if (messages::machine_has(messages::aead_suite::aes_256_gcm)) {
    terms.capabilities.emplace_back(messages::aes_capability);
  }
  terms.joined =
      std::chrono::time_point_cast<std::chrono::microseconds>(std::chrono::system_clock::now());
  terms.swarm = run.options.name;
  terms.salts = false;  // each connection has a key of its own
  return messages::make_registration(self, std::move(terms));
}

/// Writes each update that was refused here into a file of its own.
actors::evidence_callback evidence_writer(const std::string& directory, const run_key& key,
                                          const news_listener& on_news) {
  return [folder = fs::path(directory), key, on_news](const actors::update_refused& what,
                                                      const actors::signed_update& shown) {
    const auto bytes = messages::encode(shown);
    if (!bytes) return;  // longer than msgpack can say
    // Two shard lists may have the same sender, recipient and round.
    const auto list = what.proof == actors::two_lists_offence
                          ? "-list-" + messages::to_hex(shown.signature.bytes().first(4))
                          : std::string();
    const auto name = "node-" + std::to_string(what.from.value) + "-to-" +
                      std::to_string(what.to.value) + "-round-" + std::to_string(what.round.value) +
                      list + ".evidence";
    const std::string_view text(reinterpret_cast<const char*>(bytes->data()), bytes->size());
    const auto written =
        key ? write_whole(folder / name, key->seal(text)) : write_whole(folder / name, text);
    if (!written && on_news) on_news({run_news::kind::problem, "--evidence: " + written.error()});
  };
}

/// Appends each message to one file; a host has several couriers.
actors::outgoing_callback outgoing_writer(const std::shared_ptr<std::ofstream>& file,
                                          const run_key& key) {
  auto turn = std::make_shared<std::mutex>();
  auto count = std::make_shared<std::uint64_t>(0);
  if (key) *file << actors::sealed_stream_begin << std::flush;
  return [file, key, turn, count](std::string_view, std::span<const std::byte> message) {
    const std::string_view bytes(reinterpret_cast<const char*>(message.data()), message.size());
    const std::scoped_lock lock(*turn);
    if (key) {
      *file << actors::sealed_stream_entry((*count)++, bytes, *key);
    } else {
      *file << bytes;
    }
    file->flush();  // it may lie in the run directory, which is signed before it is closed
  };
}

/// Its members seal under the name and "/members".
constexpr std::size_t member_swarm_name_max = 56;

/// Why the host cannot be this one of the swarm file; none: it can.
std::optional<host_error> refuse_place(const host_flags& flags, const actors::plan& run) {
  const auto& list = run.options.hosts.list;
  if (list.empty()) {
    return host_error{{}, "hosts.list", "there are no hosts: starling run takes it all"};
  }
  const auto mine = std::ranges::find(list, flags.name, &host_options::name);
  if (mine == list.end()) {
    return host_error{"--as", {}, "no host '" + flags.name + "' (accepted: " + names(list) + ")"};
  }
  for (const auto& host : list) {
    auto why = actors::refuse_seat(run.options, host);
    if (!why.empty()) return host_error{{}, "hosts.list", std::move(why)};
  }
  if (!mine->is_seat() || !flags.invitation.empty()) return std::nullopt;
  return host_error{
      "--as", {}, mine->name + " is a guest slot: `starling join` takes it with a ticket"};
}

/// Opens the files for what others have signed and for what goes to them, where they are wanted.
std::optional<host_error> keep_letters(const host_flags& flags,
                                       const compliance_options& compliance,
                                       actors::host_settings& settings,
                                       const news_listener& on_news) {
  if (flags.evidence.empty() && flags.outgoing.empty()) return std::nullopt;
  const auto key = key_of_run(compliance);
  if (compliance.encrypt && !key) {
    return host_error{{}, "compliance.encrypt", "it needs compliance.key or compliance.passphrase"};
  }
  if (!flags.evidence.empty()) {
    auto why = actors::output_directory().claim(flags.evidence);
    if (!why.empty()) return host_error{"--evidence", {}, std::move(why)};
    settings.on_evidence = evidence_writer(flags.evidence, key, on_news);
  }
  if (!flags.outgoing.empty()) {
    actors::make_private_file(flags.outgoing);
    const auto file = std::make_shared<std::ofstream>(flags.outgoing, std::ios::binary);
    if (!*file) return host_error{"--outgoing", {}, flags.outgoing + " cannot be written"};
    settings.on_outgoing = outgoing_writer(file, key);
  }
  return std::nullopt;
}

/// Null where nobody can be banned.
std::shared_ptr<actors::ban_list> ban_list_of(const host_flags& flags, const hosts_options& hosts) {
  if (!hosts.bans.empty()) return std::make_shared<actors::ban_list>(hosts.bans);
  if (flags.bans.empty() && hosts.ban_after == 0) return nullptr;
  return std::make_shared<actors::ban_list>(flags.bans, false);
}

std::shared_ptr<actors::host_counters> counters_by_host(const actors::plan& run) {
  auto counters = std::make_shared<actors::host_counters>();
  const auto& list = run.options.hosts.list;
  for (std::size_t i = 0; i < list.size(); ++i) {
    auto& one = counters->each.emplace_back(list[i].name);
    one.direct = run.home->speaks_with(i);
    one.seat = list[i].is_seat();
  }
  return counters;
}

void note_expiry(const fs::path& certificate, actors::host_counters& counters,
                 const news_listener& on_news) {
  const auto expiry = counters.certificate_expiry = actors::certificate_expiry(certificate);
  const auto soon = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now() +
                                                         std::chrono::days(14));
  if (!on_news || expiry > static_cast<std::uint64_t>(soon)) return;
  on_news({run_news::kind::warning, "the certificate " + certificate.string() + " expires at " +
                                        actors::utc_text(expiry) +
                                        ", and this host cannot reconnect after that"});
}

/// The connections over which the hosts agreed on their data are closed, and none of the run's.
void forget_connections(actors::host_counters& counters) {
  counters.connections = 0;
  counters.connections_lost = 0;
  for (auto& one : counters.each) {
    one.connected = 0;
    one.bans_this_host = 0;
  }
}

actors::news_callback news_of_hosts(const news_listener& on_news) {
  if (!on_news) return {};
  return [on_news](std::string_view host, std::string_view news, run_cause cause) {
    on_news({cause == run_cause::code_warning ? run_news::kind::warning : run_news::kind::remark,
             "host " + printable(host) + ": " + printable(news),
             std::string(host),
             false,
             {cause}});
  };
}

/// Returns what is wrong with the gateways, or nothing.
std::string connect_leaves(actors::plan& run, const host_flags& flags) try {
  auto why = actors::refuse_leaves(run.options, *run.home, *run.graph);
  if (run.options.hosts.through_root) run.home = run.home->through_root(run.options.hosts.list);
  if (run.options.hosts.sparse && !flags.connects_to_all) run.home = run.home->sparse(*run.graph);
  return why;
} catch (const std::invalid_argument& error) {
  return error.what();
}

/// Returns what is wrong with the signed lists, or nothing.
std::string read_lists(const host_flags& flags, actors::plan& run) {
  auto lists = own_host_lists(flags, run.options);
  if (!lists) return lists.error();
  run.lists = *std::move(lists);
  if (!run.lists) return {};
  run.list_run_before = list_run_before(flags, *run.lists);
  if (run.list_run_before <= run.lists->latest().number) return {};
  return "it is list " + std::to_string(run.lists->latest().number) +
         ", and this host has run list " + std::to_string(run.list_run_before) +
         "; copy the latest swarm.yaml and hosts.signed here";
}

void bind_settings(const host_flags& flags, const actors::plan& run, actors::host_settings& into) {
  if (!flags.on_mismatch) return;
  into.on_mismatch = [tell = flags.on_mismatch](auto host, auto keys, run_cause) {
    tell(host, keys);
  };
  auto& binding = into.binding.emplace(binding_settings(run.options));
  actors::add_radius_setting(run.options.aggregation, binding);
  if (run.lists) binding[actors::host_list_setting] = actors::label_of(run.lists->latest());
  if (run.reinforcement)
    binding["the environment"] = run.environment_description + run.environment_keys;
  binding.insert(flags.fingerprints.begin(), flags.fingerprints.end());
  if (run.options.script.enabled())
    into.script_digest = digest_of_source(source_of(run.options.script));
  if (!flags.invitation.empty()) return;  // a guest takes the model as it finds it
  if (!flags.start_fingerprint.empty())
    binding["the model of --start-from"] = flags.start_fingerprint;
  const auto files = optimizers::pretrained_fingerprint(run.options.model, run.options.data);
  if (!files.empty()) binding["the files of the model or its tokenizer"] = files;
}

std::shared_ptr<actors::host_settings> settings_from_flags(const host_flags& flags) {
  auto settings = std::make_shared<actors::host_settings>();
  settings->attest = flags.attest;
  settings->smallest_cell = flags.smallest_cell;
  settings->shared_inputs = flags.shared_inputs;
  settings->shared_classes = flags.shared_classes;
  settings->said = flags.said;
  settings->expects_restart = flags.expects_restart;
  settings->on_stale_checkpoint = flags.on_stale_checkpoint;
  settings->finished_runs = flags.finished_runs;
  if (auto agreed = messages::decode<messages::notices>(flags.notices); agreed && agreed->settled)
    settings->notices = std::make_shared<const messages::notices>(*std::move(agreed));
  return settings;
}

messages::result<agreed_host, host_error> meet_with_own_data(
    const host_flags& flags, const swarm_options& options, const news_listener& on_news,
    const std::function<void(const actors::plan&)>& on_waiting, const auto& agree) {
  optimizers::data_split examples;
  auto met =
      meet_as_host(flags, options, on_news, on_waiting,
                   [&](const auto& shared, const auto& settings) -> notice_exchanger::result_type {
                     auto agreed = agree(shared, settings);
                     if (!agreed) {
                       const auto& [why, alone, cause] = agreed.error();
                       return messages::failure{host_error{{}, alone ? "" : "data", why, cause}};
                     }
                     examples = std::move(agreed->examples);
                     return std::move(agreed->notices);
                   });
  if (!met) return met;
  // A host may have inherited its schema from a checkpoint or a model that the others lack.
  if (examples.schema && met->settings->binding) {
    auto bound = std::make_shared<actors::host_settings>(*met->settings);
    (*bound->binding)["the schema of the table"] =
        optimizers::schema_hash(to_json(*examples.schema));
    met->settings = std::move(bound);
  }
  met->examples = std::move(examples);
  return met;
}

}  // namespace

own_settings own_host(const host_flags& flags, actors::plan& run, const news_listener& on_news) {
  const auto& hosts = run.options.hosts;
  if (auto wrong = refuse_place(flags, run)) return messages::failure{*std::move(wrong)};
  const auto mine = std::ranges::find(hosts.list, flags.name, &host_options::name);
  if (flags.key.empty()) return flag_error("--key", "a host needs its key file");
  if (const auto at = actors::parse_address(flags.listen); !at && !flags.listen.empty())
    return flag_error("--listen", at.error());
  const auto seeds = read_key_file(flags.key);
  if (!seeds) return flag_error("--key", seeds.error());
  messages::identity self(seeds->signing, seeds->agreement);
  auto introduced = introduction(self, *mine, run, flags);
  auto settings = settings_from_flags(flags);
  settings->self = std::make_shared<const actors::own_identity>(
      actors::own_identity{std::move(self), std::move(introduced)});
  settings->listen = actors::listening_text(mine->address, flags.listen);
  for (std::size_t i = 0; i < hosts.list.size(); ++i) {
    if (std::ranges::count(flags.absent, hosts.list[i].name) > 0) settings->absent.push_back(i);
  }
  settings->bans = ban_list_of(flags, hosts);
  if (settings->bans) {
    if (auto why = settings->bans->read(); !why.empty())
      return file_key("hosts.bans", std::move(why));
    const auto warn = [on_news](const std::string& problem) {
      if (on_news) on_news({run_news::kind::problem, printable(problem)});
    };
    settings->bans->watch({.changed = {}, .warn = warn});
  }
  settings->certificate = flags.certificate;
  settings->key = flags.tls_key;
  settings->authority = flags.authority;
  for (const auto& [name, path] : {std::pair{"--certificate", &settings->certificate},
                                   {"--tls-key", &settings->key},
                                   {"--ca", &settings->authority}}) {
    if (path->empty()) continue;
    if (const auto there = read_whole(*path); !there) return flag_error(name, there.error());
  }
  if (auto wrong = keep_letters(flags, run.options.compliance, *settings, on_news))
    return messages::failure{*std::move(wrong)};
  const auto here = static_cast<std::size_t>(mine - hosts.list.begin());
  try {
    run.home = std::make_shared<const actors::residence>(hosts.list, here, run.graph->nodes(),
                                                         run.graph->aggregators());
  } catch (const std::invalid_argument& e) {
    return file_key("hosts.list", e.what());
  }
  if (auto why = actors::refuse_hosts(hosts, *settings, here); !why.empty()) {
    return file_key("hosts.list", std::move(why));
  }
  if (auto wrong = actors::find_tls_fault(*settings, hosts, *run.home)) {
    constexpr std::array by_file = {"--certificate", "--tls-key", "--ca"};
    return flag_error(by_file[static_cast<std::size_t>(wrong->which)], std::move(wrong->why));
  }
  if (auto why = connect_leaves(run, flags); !why.empty())
    return file_key("hosts.list", std::move(why));
  if (auto why = read_lists(flags, run); !why.empty())
    return file_key("hosts.list", std::move(why));
  run.between_hosts = counters_by_host(run);
  if (settings->tls())  // a guest's certificate is meant to end with its ticket
    note_expiry(settings->certificate, *run.between_hosts,
                flags.invitation.empty() ? on_news : nullptr);
  if (!hosts.list.front().membership.empty()) {
    if (run.options.name.size() > member_swarm_name_max || run.options.name.ends_with("/members")) {
      return file_key("name",
                      "too long for hosts with a membership, at most 56 bytes, or it ends with "
                      "\"/members\"");
    }
  }
  settings->on_news = news_of_hosts(on_news);
  bind_settings(flags, run, *settings);
  return std::shared_ptr<const actors::host_settings>(std::move(settings));
}

void agreed_host::move_into(actors::plan& run) const {
  run.home = run.options.hosts.through_root ? home->through_root(run.options.hosts.list) : home;
  run.between_hosts = between_hosts;
  run.lists = lists;
  run.list_run_before = list_run_before;
}

messages::result<agreed_host, host_error> agree_as_host(
    const host_flags& flags, const swarm_options& options, const std::atomic<bool>& interrupt,
    const news_listener& on_news, const std::function<void(const actors::plan&)>& on_waiting) {
  if (!actors::hosts_have_own_data(options)) {
    return flag_error(
        "--data",
        "data.path names the same data for all hosts (accepted: a table or a folder of "
        "pictures with {host} in its path, of which each host has its own)");
  }
  return meet_with_own_data(flags, options, on_news, on_waiting,
                            [&](const auto& shared, const auto& settings) {
                              return actors::agree_on_data(shared, settings, flags.data, interrupt);
                            });
}

messages::result<agreed_host, host_error> agree_on_differing_data(
    const host_flags& flags, const swarm_options& options,
    const std::optional<optimizers::data_split>& in_memory, const std::atomic<bool>& interrupt,
    const news_listener& on_news, const std::function<void(const actors::plan&)>& on_waiting) {
  const auto marked = [](actors::host_settings settings) {
    settings.sharing = actors::data_sharing::differs;
    return settings;
  };
  auto met = meet_with_own_data(
      flags, options, on_news, on_waiting, [&](const auto& shared, const auto& settings) {
        return in_memory
                   ? actors::agree_on_examples(shared, marked(settings), *in_memory, interrupt)
                   : actors::agree_on_data(shared, marked(settings), {}, interrupt);
      });
  if (met) met->settings = std::make_shared<const actors::host_settings>(marked(*met->settings));
  return met;
}

void throw_host_error(const host_error& wrong) {
  if (wrong.flag.empty() && wrong.key.empty())
    throw attributed_error<std::runtime_error>(wrong.cause, wrong.why);
  throw invalid_swarm(wrong.flag.empty() ? wrong.key : wrong.flag, wrong.why, wrong.cause);
}

messages::result<agreed_host, host_error> meet_as_host(
    const host_flags& flags, const swarm_options& options, const news_listener& on_news,
    const std::function<void(const actors::plan&)>& on_waiting, const notice_exchanger& exchange) {
  auto place = actors::plan_without_data(options);
  auto settings = own_host(flags, place, on_news);
  if (!settings) return messages::failure{settings.error()};
  on_waiting(place);
  agreed_host out;
  out.home = place.home;
  out.between_hosts = place.between_hosts;
  out.lists = place.lists;
  out.list_run_before = place.list_run_before;
  const auto shared = std::make_shared<const actors::plan>(std::move(place));
  auto notices = exchange(shared, **settings);
  if (!notices) return messages::failure{notices.error()};
  forget_connections(*out.between_hosts);

  auto told = std::make_shared<actors::host_settings>(**settings);
  told->notices = *std::move(notices);
  for (std::size_t i = 0; i < options.hosts.list.size() && flags.notices.empty(); ++i) {
    const bool heard = std::ranges::count(told->notices->all, i, &messages::notice::host) > 0;
    if (options.hosts.list[i].is_site() && !heard) told->absent.push_back(i);
  }
  if (told->binding) {
    auto& sites = (*told->binding)["the agreed description of the data"];
    for (const auto& notice : told->notices->all) {
      if (!options.privacy.enabled())
        sites += messages::to_hex(messages::blake3(std::as_bytes(std::span(notice.content))));
    }
  }
  out.settings = std::move(told);
  return out;
}

}  // namespace starling::deploy
