#include "deploy/server/federation/client/membership_driver.hpp"

#include "actors/network/host/wire/address.hpp"
#include "deploy/config/document.hpp"
#include "deploy/fleet/provision/certificate_driver.hpp"
#include "deploy/server/api/stamps_driver.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "transports/http/tls_driver.hpp"

namespace starling::deploy::federation {

namespace {

constexpr const char* site_template =
    R"(# What this site offers, and to whom. Changes apply at once. As it is, it denies every run.
datasets:
  # patients: {path: patients.csv}
policy:
  researchers: []   # by name. This and the next two are for runs without a project.
  approve: manual   # or automatic
  allow: []         # training, statistics, jobs, code
  projects:
    # heart: {datasets: [patients], allow: [statistics], approve: automatic}
  isolation: required   # of submitted code
  # retention_days: 365
  statistics: standard   # DataSHIELD's thresholds; `default` is stricter
)";

template <class T>
T value_of(messages::result<T, std::string> made) {
  if (!made) throw std::invalid_argument(made.error());
  return *std::move(made);
}

std::shared_ptr<const messages::identity> authority_key(const member& by) {
  require(fs::exists(by.folder / "authority.key"),
          by.folder.string() + " has no authority.key; run this on the authority's folder");
  return key_in(by.folder / "authority.key");
}

std::string host_in(const std::string& address) {
  auto host = value_of(actors::parse_address(address)).host;
  require(!host.empty() && host != "0.0.0.0" && host != "::",
          "--address is the HOST:PORT that the sites dial");
  return host;
}

/// It can vouch only for the hub's own names, so a browser that trusts it trusts nothing else.
std::string make_issuer(const fs::path& folder, const std::string& host,
                        std::chrono::sys_seconds now) {
  const auto key = fresh_tls_key();
  auto issuer = value_of(authority_certificate(key, {"Starling federation",
                                                     {},
                                                     now - std::chrono::days(1),
                                                     now + std::chrono::years(50),
                                                     {host, "localhost", "127.0.0.1"}}));
  write_file(folder / "issuer.key", key);
  write_file(folder / "issuer.pem", issuer);
  return issuer;
}

void write_member(const member& self, const std::string& ca) {
  if (!ca.empty()) write_file(self.folder / "ca.pem", ca);
  write_file(self.folder / "member.json", json(self).dump(2) + '\n');
}

}  // namespace

void init_hub(const fs::path& folder, const std::string& address, const fs::path& authority,
              const std::string& ca) {
  const auto host = host_in(address);
  const auto keys = authority.empty() ? folder : authority;
  for (const auto& one : {folder, keys})
    require(!one.empty() && (!fs::exists(one) || fs::is_empty(one)),
            "'" + one.string() + "' must be a new or empty folder");
  if (!ca.empty() && ca != "system") transports::https_client_context(ca);
  member hub;
  hub.name = hub.role = "hub";
  hub.url = "https://" + address;
  hub.folder = folder;
  hub.hub = id_of(*key_in(folder / "gateway.key", true));
  const auto key = key_in(keys / "authority.key", true);
  hub.authority = id_of(*key);
  const auto now = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
  const auto issuer = make_issuer(folder, host, now);
  write_file(folder / "tls.key", fresh_tls_key());
  write_file(folder / "token", fresh_id() + fresh_id() + '\n');
  renew_certificate(hub, now);
  roster first;
  first.sign(*key);
  const auto trusted = ca.empty() ? issuer : ca == "system" ? "" : read_file(ca);
  hub.accept_roster(first.document);
  write_member(hub, trusted);
  if (fs::equivalent(keys, folder)) return;
  hub.name = hub.role = "authority";
  hub.folder = keys;
  hub.accept_roster(first.document);
  write_member(hub, trusted);
}

std::chrono::sys_seconds renew_certificate(const member& hub, std::chrono::sys_seconds now) {
  using std::chrono::days;
  const auto file = hub.folder / "tls.pem";
  const auto host = host_in(hub.url.substr(hub.url.rfind('/') + 1));
  const auto present = fs::exists(file) ? read_file(file) : "";
  if (const auto until = expiry(present);
      until && *until > now + days(30) && names_host(present, host))
    return *until;
  const certificate_terms terms{
      "Starling hub", {host, "localhost", "127.0.0.1"}, now - days(1), now + days(90)};
  write_file(file, value_of(host_certificate(read_file(hub.folder / "tls.key"), terms,
                                             {read_file(hub.folder / "issuer.pem"),
                                              read_file(hub.folder / "issuer.key")})));
  return terms.until;
}

std::string invite(const member& by, const std::string& name, const std::string& role,
                   std::chrono::days valid_for) {
  require_name(name);
  const auto known = by.stored_roster().members;
  require(!known.contains(name) || known.at(name).role == "removed",
          name + " is a member; remove it first");
  auto guest = by;
  guest.name = name;
  guest.role = role;
  const auto now = milliseconds_since_1970();
  const json terms{{"member", guest},
                   {"issued", now},
                   {"expires", now + valid_for / std::chrono::milliseconds(1)},
                   {"ca", by.ca_file().empty() ? "" : read_file(by.ca_file())}};
  return as_text(signed_json("invitation 1", terms, *authority_key(by)));
}

void change_roster(const member& by, const std::function<void(roster&)>& change) {
  const auto key = authority_key(by);
  auto lock = lock_file(by.folder / "roster.lock", true);
  auto next = by.stored_roster();
  const auto before = json::array({next.members, next.projects});
  change(next);
  if (before != json::array({next.members, next.projects})) next.sign(*key);
  require(as_text(next.document).size() <= 900 << 10, "a roster has at most 900 KiB");
  std::ignore = roster::read(next.document, by.authority);
  write_file(by.folder / "roster.json", as_text(next.document));
  lock.close();
  if (by.role == "hub") return;
  hub_client hub(by);
  hub.merge_rosters(hub.ask("PUT", "roster", next.document));  // this folder may have been restored
}

member join(const fs::path& ticket, const fs::path& folder) {
  const auto parsed = parse_document_file(ticket, "a ticket");  // this reader takes any encoding
  if (!parsed && parsed.error().line == 0) throw std::invalid_argument(to_string(parsed.error()));
  const json document = parsed ? json_of(*parsed) : json();
  json terms;
  try {
    terms = verified_json("invitation 1", document);
  } catch (const job_error&) {
    throw std::invalid_argument(
        ticket.string() + " is not a ticket from `starling federation invite`, or it was changed");
  }
  auto self = terms.at("member").get<member>();
  require(terms.at("signer") == self.authority,
          "the federation's authority has not signed the ticket");
  const auto earlier = read_json(folder / "member.json");
  require(!folder.empty() && (earlier.empty() || earlier == json(self)),
          "'" + folder.string() + "' belongs to another member");
  self.folder = folder;
  self.key = key_in(folder / "member.key", true);
  if (!terms.value("ca", "").empty()) write_file(folder / "ca.pem", terms.value("ca", ""));
  const auto answer = hub_client(self).ask(
      "POST", "join", signed_json("join request 1", {{"ticket", document}}, *self.key));
  if (answer.contains("roster")) self.accept_roster(answer.at("roster"));
  if (self.role == "site" && !fs::exists(folder / "site.yaml"))
    write_file(folder / "site.yaml", site_template);
  write_member(self, "");
  return self;
}

json answer_join(const member& hub, const json& request) {
  const auto asked = verified_json("join request 1", request);
  const auto terms = verified_json("invitation 1", asked.at("ticket"));
  const auto now = milliseconds_since_1970();
  require(terms.at("signer") == hub.authority, "the ticket is for another federation");
  require(terms.at("expires") > now, "the ticket has expired; ask for a new one");
  const auto guest = terms.at("member").get<member>();
  const auto admit = [&](roster& next) {
    next.admit(guest.name, {asked.at("signer"), guest.role, now}, terms.at("issued"));
  };
  if (fs::exists(hub.folder / "authority.key")) {
    change_roster(hub, admit);
    return {{"roster", hub.stored_roster().document}};
  }
  auto trial = hub.stored_roster();
  admit(trial);
  return json::object();
}

std::string move_hub(const fs::path& folder, const std::string& address, const std::string& ca) {
  auto hub = member::open(folder, {"hub"});
  const auto lock = lock_file(hub.folder / "serve.lock", false);
  const auto host = host_in(address);
  if (!ca.empty() && ca != "system") transports::https_client_context(ca);
  const auto before = hub.ca_file().empty() ? "" : read_file(hub.ca_file());
  const bool trusts_issuer = before == read_file(hub.folder / "issuer.pem");
  const auto now = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
  const auto issuer = make_issuer(hub.folder, host, now);
  const auto trusted = ca == "system"  ? ""
                       : !ca.empty()   ? read_file(ca)
                       : trusts_issuer ? issuer
                                       : before;
  hub.url = "https://" + address;
  fs::remove(hub.folder / "tls.pem");
  fs::remove(hub.folder / "listen");
  if (trusted.empty()) fs::remove(hub.folder / "ca.pem");
  write_member(hub, trusted);
  renew_certificate(hub, now);
  return as_text(signed_json("move 1", {{"url", hub.url}, {"ca", trusted}}, *hub.key));
}

member follow_hub(const fs::path& notice, const fs::path& folder) {
  auto self = member::open(folder, {"site", "researcher", "authority"});
  const auto parsed = parse_document_file(notice, "a notice");
  if (!parsed && parsed.error().line == 0) throw std::invalid_argument(to_string(parsed.error()));
  json terms;
  const auto why =
      rejection_by([&] { terms = verified_json("move 1", parsed ? json_of(*parsed) : json()); });
  require(
      why.empty() && terms.at("signer") == self.hub,
      notice.string() + " is not a notice from `starling federation move` of this member's hub");
  self.url = terms.at("url");
  if (terms.value("ca", "").empty()) fs::remove(self.folder / "ca.pem");
  write_member(self, terms.value("ca", ""));
  return self;
}

}  // namespace starling::deploy::federation
