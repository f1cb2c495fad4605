#include "actors/knowledge/agent/agent_setup_driver.hpp"

#include <algorithm>
#include <cmath>
#include <fstream>

#include "actors/jobs/worker/runtime/machine_load_driver.hpp"
#include "actors/knowledge/log/shared_verifier_driver.hpp"
#include "actors/knowledge/store/sqlite_store_driver.hpp"
#include "actors/network/peer/runtime/peer_runtime_driver.hpp"
#include "messages/text/printable.hpp"
#include "messages/types/text_bytes.hpp"

namespace starling::knowledge {

namespace {

void require_option(bool holds, const std::string& sentence) {
  if (!holds) throw agent_error(fault::invalid, sentence);
}

void check_agent_options(const agent_options& options, bool is_coordinator) {
  using namespace std::chrono_literals;
  const auto interval = options.sync_interval;
  require_option(interval == 0s || (interval >= 10ms && interval <= 1h),
                 "sync_interval is 0, or from 10 ms to 1 h");
  require_option(
      options.name.size() <= agent_name_max && messages::printable(options.name) == options.name,
      "the name must be at most " + std::to_string(agent_name_max) + " bytes of printable text");
  require_option(options.byzantine.value_or(0) <= byzantine_authors_max,
                 "byzantine must be from 0 to " + std::to_string(byzantine_authors_max));
  require_option(options.dimension <= dimension_max,
                 "dimension must be at most " + std::to_string(dimension_max));
  require_option(options.agents_max >= 1 && options.agents_max <= 10'000,
                 "agents_max must be from 1 to 10000");
  require_option(!options.model.empty() || (options.text_prefix + options.query_prefix).empty(),
                 "text_prefix and query_prefix need a model");
  require_option(options.text_prefix.size() <= 200, "text_prefix has at most 200 bytes");
  require_option(!options.tiers || !options.folder.empty(),
                 "tiers need a folder, where the original vectors are kept");
  require_option(options.ticket.empty() || !is_coordinator,
                 "a coordinator issues tickets and takes none");
  require_option(options.ticket.empty() || !options.identity,
                 "a ticket holds a key: give no identity with it");
}

/// A new key is stored before it signs anything.
actors::peer_entropy secret_in(record_store* store) {
  auto secret = actors::fresh_entropy();
  if (store == nullptr) return secret;
  const auto key = messages::bytes_of("secret");
  const auto stored = store->read(record_kind::setting, key, 0, secret.size() + 1);
  if (!stored) throw agent_error(stored.error());
  if (stored->size() == secret.size()) {
    std::ranges::copy(*stored, secret.begin());
  } else if (!stored->empty()) {
    throw agent_error(fault::storage, "the key in the agent's folder is damaged");
  } else if (const auto problem = store->put(record_kind::setting, key, secret)) {
    throw agent_error(*problem);
  }
  return secret;
}

std::string folder_setting(record_store* store, std::string_view name) {
  if (store == nullptr) return {};
  const auto stored =
      store->read(record_kind::setting, messages::bytes_of(name), 0, actors::peer_ticket_text_max);
  if (!stored) throw agent_error(stored.error());
  return {reinterpret_cast<const char*>(stored->data()), stored->size()};
}

/// A folder keeps its latest ticket, whose key serves renewals and work without a ticket.
void choose_identity(agent_setup& setup, std::optional<actors::peer_ticket> ticket,
                     bool is_coordinator) {
  auto& logs = setup.core.replica;
  const auto kept = actors::parse_peer_ticket(folder_setting(logs.store.get(), "ticket"));
  const auto folder_secret = [&] {
    return kept && !is_coordinator ? kept->secret : secret_in(logs.store.get());
  };
  if (!ticket) {
    if (!setup.peer.identity) setup.peer.identity = actors::identity_from(folder_secret());
    return;
  }
  auto& invitation = ticket->invitation;
  if (ticket->is_renewal()) ticket->secret = folder_secret();
  if (actors::identity_from(ticket->secret)->id() != invitation.guest) {
    throw agent_error(fault::not_authorised,
                      "the ticket renews the agent " + messages::to_hex(invitation.guest.bytes()) +
                          " and holds no key; use it with a folder that was last opened with that "
                          "agent's ticket, even an expired one");
  }
  if (kept && kept->secret != ticket->secret) {
    logs.former_identity = actors::identity_from(kept->secret);
    logs.former_invitation = kept->invitation;
  } else if (kept && kept->invitation.inviter == invitation.inviter &&
             kept->invitation.role == invitation.role &&
             kept->invitation.expires_seconds > invitation.expires_seconds) {
    invitation = kept->invitation;
  }
  actors::use_ticket(setup.peer, *ticket);
  setup.ticket = to_text(*ticket);
  if (logs.store) setup.core.folder_settings["ticket"] = setup.ticket;
}

/// A folder keeps its embedder, unless `reembed` is set or it has no memories of another.
void choose_embedder(agent_core_options& core, const agent_options& options) {
  auto& logs = core.replica;
  auto& embedders = core.embedders;
  logs.dimension = embedders.stored->dimension();
  logs.embedder =
      embedders.stored->name() + (options.text_prefix.empty() ? "" : '+' + options.text_prefix);
  const auto kept = folder_setting(logs.store.get(), "embedder");
  const bool folds = options.model.empty() && (options.reembed || kept.starts_with("hashing-2") ||
                                               folder_setting(logs.store.get(), "owner").empty());
  if (folds)
    embedders.searched = optimizers::load_text_embedder({{}, logs.dimension, true}).value();
  const auto chosen = (folds ? "hashing-2" : logs.embedder) + ' ' + std::to_string(logs.dimension);
  logs.merges_other_embedders = true;
  logs.loads_other_embedders = options.reembed || kept == chosen;
  if (!logs.store || kept == chosen) return;
  if (auto problem = logs.store->erase_all(record_kind::vector)) throw agent_error(*problem);
  core.folder_settings["embedder"] = chosen;
}

std::string read_ticket_file(const std::string& path) {
  namespace fs = std::filesystem;
  // The path is shown only if it exists, because a damaged ticket is still a secret.
  std::error_code unknown;
  const auto file = fs::status(path, unknown);
  require_option(fs::exists(file) || path.size() > 200,
                 "the ticket file " + messages::printable(path) + " does not exist");
  require_option(fs::exists(file), "the ticket is neither a ticket nor the name of a file");
  require_option(
      (file.permissions() & (fs::perms::group_all | fs::perms::others_all)) == fs::perms::none ||
          !fs::is_regular_file(file),
      messages::printable(path) + " holds a key, but others may use it: chmod 600");
  std::ifstream in(path, std::ios::binary);
  require_option(in && !fs::is_directory(file), messages::printable(path) + " cannot be read");
  std::string text(actors::peer_ticket_text_max + 1, '\0');
  in.read(text.data(), std::ssize(text));
  text.resize(static_cast<std::size_t>(in.gcount()));
  return text;
}

}  // namespace

actors::peer_ticket load_agent_ticket(const std::string& ticket_or_file) {
  const bool is_text = ticket_or_file.find("starling-ticket-1:") != std::string::npos;
  auto ticket =
      actors::parse_ticket_or_renewal(is_text ? ticket_or_file : read_ticket_file(ticket_or_file));
  if (!ticket) {
    throw agent_error(fault::invalid,
                      (is_text ? "" : messages::printable(ticket_or_file) + ": ") + ticket.error());
  }
  if (std::ranges::count(ticket_roles, ticket->invitation.role) == 0) {
    throw agent_error(fault::not_authorised, "the ticket's role is '" +
                                                 messages::printable(ticket->invitation.role) +
                                                 "' (accepted: worker, specialist, scout)");
  }
  return *std::move(ticket);
}

std::string ticket_in_folder(const std::filesystem::path& folder) {
  if (folder.empty() || !exists(folder)) return {};
  const auto store = open_store(folder);
  if (!store) throw agent_error(store.error());
  return folder_setting(store->get(), "ticket");
}

agent_setup prepare_agent(const agent_options& options, bool is_coordinator) {
  check_agent_options(options, is_coordinator);
  agent_setup setup;
  auto& peer = setup.peer;
  peer.identity = options.identity;
  peer.forwards_publications = false;
  peer.sessions_max = options.agents_max;
  peer.silence_max = agent_silence_max;
  std::optional<actors::peer_ticket> ticket;
  if (!options.ticket.empty()) ticket = load_agent_ticket(options.ticket);
  auto embedder = optimizers::load_text_embedder({options.model, options.dimension});
  if (!embedder) throw agent_error(fault::invalid, embedder.error());

  auto& core = setup.core;
  core.embedders = {*embedder, *embedder, options.text_prefix, options.query_prefix};
  auto& logs = core.replica;
  if (!options.folder.empty()) {
    auto store = open_store(options.folder);
    if (!store) throw agent_error(store.error());
    logs.store = *std::move(store);
  }
  choose_identity(setup, ticket, is_coordinator);
  choose_embedder(core, options);
  logs.network = peer.network;
  logs.invitation = peer.invitation;
  logs.identity = peer.identity;
  logs.incarnation = author_id{actors::fresh_entropy()}.prefix();
  if (is_coordinator) logs.coordinators = {peer.identity->id()};
  logs.byzantine = options.byzantine.value_or(0);
  logs.discount = options.discount;
  logs.step = options.step;
  logs.verifier = shared_verifier();

  core.measure_load = [meter = std::make_shared<actors::load_meter>()] {
    const auto load = (*meter)();
    return agent_load{
        static_cast<std::uint32_t>(std::lround(std::clamp(load.cpu_percent, 0.0, 100.0))),
        static_cast<std::uint64_t>(std::max(load.free_mb, 0.0))};
  };
  core.name = options.name;
  core.adopts_byzantine = !options.byzantine;
  core.tiers = options.tiers;
  core.sync_interval = options.sync_interval;
  return setup;
}

std::string coordinator_http_url(const std::string& url) {
  if (url.starts_with("ws://") || url.starts_with("wss://")) return "http" + url.substr(2);
  require_option(url.starts_with("http://") || url.starts_with("https://"),
                 "'" + messages::printable(url) +
                     "' is not a coordinator's URL (accepted: ws, wss, http or https://HOST:PORT)");
  return url;
}

std::string coordinator_shm_url(const author_id& coordinator) {
  return "shm:///agents-" + messages::to_hex(coordinator.bytes().first(16));
}

}  // namespace starling::knowledge
