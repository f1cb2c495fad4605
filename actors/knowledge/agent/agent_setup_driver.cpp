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
  require_option(!options.tiers || !options.folder.empty(),
                 "tiers need a folder, where the original vectors are kept");
  require_option(options.ticket.empty() || !is_coordinator,
                 "a coordinator issues tickets and takes none");
  require_option(options.ticket.empty() || !options.identity,
                 "a ticket holds a key: give no identity with it");
}

/// A new key is stored before it signs anything.
std::shared_ptr<const messages::identity> identity_in(record_store* store) {
  auto secret = actors::fresh_entropy();
  if (store == nullptr) return actors::identity_from(secret);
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
  return actors::identity_from(secret);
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
      actors::parse_peer_ticket(is_text ? ticket_or_file : read_ticket_file(ticket_or_file));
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

agent_setup prepare_agent(const agent_options& options, bool is_coordinator) {
  check_agent_options(options, is_coordinator);
  actors::peer_options peer{.identity = options.identity};
  peer.forwards_publications = false;
  peer.sessions_max = options.agents_max;
  peer.silence_max = agent_silence_max;
  if (!options.ticket.empty()) actors::use_ticket(peer, load_agent_ticket(options.ticket));
  auto embedder = optimizers::load_text_embedder({options.model, options.dimension});
  if (!embedder) throw agent_error(fault::invalid, embedder.error());

  replica_options logs{.network = peer.network, .invitation = peer.invitation};
  if (!options.folder.empty()) {
    auto store = open_store(options.folder);
    if (!store) throw agent_error(store.error());
    logs.store = *std::move(store);
  }
  if (!peer.identity) peer.identity = identity_in(logs.store.get());
  logs.identity = peer.identity;
  logs.incarnation = author_id{actors::fresh_entropy()}.prefix();
  if (is_coordinator) logs.coordinators = {peer.identity->id()};
  logs.byzantine = options.byzantine.value_or(0);
  logs.discount = options.discount;
  logs.dimension = (*embedder)->dimension();
  logs.embedder = (*embedder)->name();
  logs.verifier = shared_verifier();

  const auto measure = [meter = std::make_shared<actors::load_meter>()] {
    const auto load = (*meter)();
    return agent_load{
        static_cast<std::uint32_t>(std::lround(std::clamp(load.cpu_percent, 0.0, 100.0))),
        static_cast<std::uint64_t>(std::max(load.free_mb, 0.0))};
  };
  const bool adopts_byzantine = !options.byzantine;
  return {{std::move(logs), options.name, adopts_byzantine, options.tiers, options.sync_interval,
           measure},
          std::move(peer),
          *std::move(embedder)};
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
