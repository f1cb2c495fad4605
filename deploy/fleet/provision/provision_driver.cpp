#include "deploy/fleet/provision/provision_driver.hpp"

#include <algorithm>
#include <memory>
#include <string_view>
#include <system_error>
#include <utility>

#include "actors/network/host/caf/tls_files_driver.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/fleet/provision/certificate_driver.hpp"
#include "deploy/fleet/provision/host_faults.hpp"
#include "deploy/fleet/provision/host_files.hpp"
#include "deploy/fleet/provision/host_names.hpp"
#include "deploy/fleet/provision/hosts_text.hpp"
#include "deploy/fleet/provision/organiser_driver.hpp"
#include "deploy/fleet/provision/site_requests_driver.hpp"
#include "deploy/fleet/provision/start_script.hpp"
#include "deploy/fleet/provision/tar_archive.hpp"
#include "deploy/library/earlier/earlier_run_driver.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/report/run_directory.hpp"
#include "messages/security/certificates/certificate_check_driver.hpp"
#include "messages/security/octets.hpp"
#include "transports/http/gzip.hpp"

namespace starling::deploy {

namespace {

namespace fs = std::filesystem;

bool is_there(const fs::path& path) {
  std::error_code error;
  return fs::exists(path, error);
}

/// Ends the work from inside.
struct refused {
  provision_fault why;
};
[[noreturn]] void refuse_file(std::string why) {
  throw refused{{true, std::move(why)}};
}
[[noreturn]] void fail(std::string why) {
  throw refused{{false, std::move(why)}};
}

template <class T>
T must(messages::result<T, std::string> made, const std::string& of) {
  if (!made) fail(of + ": " + made.error());
  return *std::move(made);
}

std::string text_of(const fs::path& file) {
  auto text = read_whole(file);
  if (!text) fail(text.error());
  return *std::move(text);
}

void make_folder(const fs::path& folder) {
  std::error_code error;
  fs::create_directories(folder, error);
  if (error) fail(folder.string() + ": cannot be made a folder: " + error.message());
}

/// Writes a file unless it says this already. Whether it was written.
bool put(const fs::path& file, const std::string& content, unsigned rights) {
  if (is_there(file) && text_of(file) == content) return false;
  auto problem = actors::pending_file(file).replace_with(content, static_cast<fs::perms>(rights));
  if (!problem.empty()) fail(std::move(problem));
  return true;
}

class provisioner {
 public:
  provisioner(fleet f, const provision_wishes& wishes) : f_(std::move(f)), wishes_(wishes) {}

  std::vector<provisioned_host> work() {
    look_at_names();
    auto requests = read_site_requests(f_.swarm.hosts.list, wishes_);
    if (!requests) refuse_file(requests.error());
    requests_ = *std::move(requests);
    for (const auto& host : f_.swarm.hosts.list) identify(host);
    fill_in_peers();
    look_at_hosts();
    reject_own_swarm_file();
    read_program_file();
    tls_ = wishes_.tls || is_there(authority_file()) || need_certificates(f_.swarm.hosts.list);
    if (tls_) prepare_authority();
    for (std::size_t i = 0; tls_ && i < members_.size(); ++i) sign_request(i);
    auto lists = prepare_organiser_files(f_, wishes_);
    if (!lists) throw refused{lists.error()};
    lists_ = *std::move(lists);
    make_folder(wishes_.output);
    if (!authority_.key.empty()) {
      put(authority_key(), authority_.key, owner_only);
      put(authority_file(), authority_.certificate, everybody_reads);
    }
    for (std::size_t i = 0; i < members_.size(); ++i) write_fresh_key(i);
    write_host_lists();
    if (is_there(wishes_.output / "swarm.yaml"))
      earlier_swarm_ = text_of(wishes_.output / "swarm.yaml");
    keep(wishes_.output / "swarm.yaml", f_.swarm_text);
    put(wishes_.output / "swarm.yaml", f_.swarm_text, everybody_reads);
    for (std::size_t i = 0; i < members_.size(); ++i) {
      if (!f_.swarm.hosts.list[i].is_seat()) equip(i);
    }
    copy_code_to(wishes_.output);
    if (wishes_.fleet) write_fleet();
    if (lists_.new_list && wishes_.on_new_list) wishes_.on_new_list(*lists_.new_list);
    return std::move(made_);
  }

 private:
  /// A host's keys; none where only its peer id is known here.
  struct member {
    std::optional<messages::identity_seeds> seeds{};
    bool fresh = false;
    std::string peer{};
    const messages::certificate_request* request = nullptr;  ///< If its site has the keys.
    std::string certificate{};                               ///< For that request.
  };

  [[nodiscard]] fs::path folder(const host_options& host) const {
    return wishes_.output / host.name;
  }
  [[nodiscard]] fs::path authority_file() const { return wishes_.output / "authority.pem"; }
  [[nodiscard]] fs::path authority_key() const { return wishes_.output / "authority.key.pem"; }
  [[nodiscard]] fleet_host& entry(const host_options& host) {
    return *std::ranges::find(f_.hosts, host.name, &fleet_host::name);
  }

  /// Says what is wrong with the hosts in the swarm file.
  [[noreturn]] void refuse_hosts(const std::string& why) const {
    refuse_file(f_.swarm_path.string() + ": hosts.list: " + why);
  }

  void look_at_names() const {
    for (const auto& host : f_.swarm.hosts.list) {
      const auto& name = host.name;
      if (name.find_first_of("/ ") != name.npos || name.starts_with('.')) {
        refuse_hosts("'" + name +
                     "': a folder is to be called like it: no slash, no blank, no dot in front");
      }
      if (std::ranges::find(beside_hosts, name) != beside_hosts.end()) {
        refuse_hosts("'" + name + "' is what another file there is called");
      }
      if (host.is_seat()) continue;
      if (const auto names = names_of(host); !names) refuse_hosts(names.error());
    }
  }

  void identify(const host_options& host) {
    member one;
    if (const auto found = requests_.find(host.name); found != requests_.end()) {
      one.request = &found->second.content;
      one.peer = messages::to_hex(one.request->peer.bytes());
      members_.push_back(std::move(one));
      return;
    }
    if (host.is_seat()) {  // a guest brings its key with its ticket
      one.peer = host.peer;
      members_.push_back(std::move(one));
      return;
    }
    const auto file = folder(host) / "node.key";
    const auto& given = entry(host).key;
    const bool is_id = messages::octets_from_hex<messages::peer_id>(host.peer).has_value();
    for (const auto& place : {file, given}) {
      if (one.seeds || wishes_.replace_keys || place.empty() || !is_there(place)) continue;
      auto seeds = read_key_file(place);
      if (!seeds) fail(seeds.error());
      one.seeds = *std::move(seeds);
      one.fresh = place != file;
    }
    if (!one.seeds && is_id && !wishes_.replace_keys) {
      one.peer = host.peer;
    } else {
      one.fresh = one.fresh || !one.seeds;
      if (!one.seeds) one.seeds = fresh_seeds();
      const messages::identity self(one.seeds->signing, one.seeds->agreement);
      one.peer = messages::to_hex(self.id().bytes());
    }
    if (is_id && host.peer != one.peer && !wishes_.replace_keys) {
      refuse_hosts("the peer of " + host.name + " is " + host.peer + ", and " + file.string() +
                   " is the key of " + one.peer +
                   "; take the peer out of the file, or the key out of the folder");
    }
    members_.push_back(std::move(one));
  }

  void fill_in_peers() {
    std::vector<std::string> peers;
    for (const auto& one : members_) peers.push_back(one.peer);
    auto text = with_peers(f_.swarm_text, f_.swarm_path.string(), peers);
    if (!text) refuse_file(to_string(text.error()));
    auto again =
        read_swarm_text(*text, f_.swarm_path.string(), fs::absolute(f_.swarm_path).parent_path());
    if (!again) refuse_file(to_string(again.error()));
    f_.swarm_text = *std::move(text);
    f_.swarm = std::move(again->options);
  }

  /// What `starling node` would refuse later.
  void look_at_hosts() const {
    const auto fault = find_host_fault(f_.swarm);
    if (!fault) return;
    const auto text = f_.swarm_path.string() + ": " + fault->key + ": " + fault->message;
    if (fault->stops_every_program) refuse_file(text);
    tell("warning: start.sh will not start, only a host in Python or C++ can: " + text);
  }

  /// The swarm file of an earlier call is meant to be edited and provisioned again.
  void reject_own_swarm_file() const {
    const auto copy = wishes_.output / "swarm.yaml";
    std::error_code missing;
    const auto has_folder = [this](const auto& host) {
      return is_there(folder(host) / "start.sh");
    };
    if (fs::equivalent(copy, f_.swarm_path, missing) && text_of(copy) != f_.swarm_text &&
        std::ranges::none_of(f_.swarm.hosts.list, has_folder)) {
      refuse_file("-o: " + copy.string() + " is an input (the swarm file); name another folder");
    }
  }

  void tell(const std::string& text) const {
    if (wishes_.on_remark) wishes_.on_remark(text);
  }

  /// Keeps a file that someone may have edited. The hosts' copies of the swarm file are kept once.
  void keep(const fs::path& file, const std::string& replacement) const {
    const bool is_copy =
        file != wishes_.output / "swarm.yaml" && is_there(file) && text_of(file) == earlier_swarm_;
    const auto kept = is_copy ? fs::path() : keep_earlier_file(file, replacement);
    if (!kept.empty()) tell("the earlier " + file.string() + " is now in " + kept.string());
  }

  /// Each copy of the swarm file needs the federated program at the same relative path.
  void read_program_file() {
    const auto& file = f_.swarm.program.file;
    if (file.empty()) return;
    const auto where = f_.swarm_path.string() + ": program.file: ";
    const auto below = path_below(f_.swarm_path, file);
    if (below.empty()) refuse_file(where + "hosts get a copy: put it in the same folder");
    auto bytes = read_whole(file);
    if (!bytes) refuse_file(where + bytes.error());
    f_.code.push_back({below.string(), *std::move(bytes)});
  }

  /// Returns the names of the files that have changed. A site's own edit of a script is kept, so
  /// the hosts come before the output's own copy.
  std::vector<std::string> copy_code_to(const fs::path& into) const {
    std::vector<std::string> changed;
    for (const auto& file : f_.code) {
      std::error_code error;  // `put` reports a missing folder
      fs::create_directories((into / file.name).parent_path(), error);
      const auto central = wishes_.output / file.name;
      const bool is_copy = into != wishes_.output && is_there(into / file.name) &&
                           is_there(central) && text_of(into / file.name) == text_of(central);
      if (!is_copy && !f_.swarm.program.enabled()) keep(into / file.name, file.content);
      if (put(into / file.name, file.content, file.rights)) changed.push_back(file.name);
    }
    return changed;
  }

  [[nodiscard]] certificate_terms terms(std::string name, std::chrono::days more = {}) const {
    constexpr auto slow_clocks = std::chrono::hours(1);
    return {std::move(name), {}, wishes_.now - slow_clocks, wishes_.now + wishes_.valid_for + more};
  }

  /// The authority outlives what it signs: it gets a new certificate for its old key in time.
  void prepare_authority() {
    constexpr auto longer = std::chrono::days(3650);
    const bool there = is_there(authority_file()) && !wishes_.replace_keys;
    if (there && !is_there(authority_key())) {
      authority_ = {text_of(authority_file()), ""};
      return;
    }
    if (!there && is_there(authority_key()) && !wishes_.replace_keys) {
      fail(authority_file().string() + " is missing, and its key is there; put it back");
    }
    authority_.key = there ? text_of(authority_key()) : fresh_tls_key();
    if (there) authority_.certificate = text_of(authority_file());
    const auto until = wishes_.now + wishes_.valid_for;
    if (!there || must(expiry(authority_.certificate), authority_file().string()) < until) {
      authority_.certificate =
          must(authority_certificate(authority_.key, terms("authority of a swarm", longer)),
               "authority");
    }
  }

  void require_authority_key() const {
    if (!authority_.key.empty()) return;
    fail(authority_key().string() +
         " is missing: it signs certificates; put it back, or --force begins anew");
  }

  /// Only the public key comes from the request; the name and the addresses are the swarm file's.
  void sign_request(std::size_t number) {
    member& own = members_[number];
    if (own.request == nullptr) return;
    const auto& host = f_.swarm.hosts.list[number];
    const auto& key = own.request->tls_public_key;
    const auto file = folder(host) / "certificate.pem";
    auto terms = this->terms(host.name);
    terms.addresses = must(names_of(host), "hosts.list");
    if (is_there(file) && !wishes_.renew) own.certificate = text_of(file);
    if (messages::certificate_meets(own.certificate,
                                    {authority_.certificate, key, terms.addresses, wishes_.now})) {
      return;
    }
    require_authority_key();
    own.certificate = must(requested_certificate(key, terms, authority_), authority_key().string());
  }

  /// Comes before the lists, so that a call that fails signs no key that it then loses.
  void write_fresh_key(std::size_t number) const {
    if (!members_[number].fresh) return;
    const auto file = folder(f_.swarm.hosts.list[number]) / "node.key";
    if (!wishes_.replace_keys && is_there(public_file(file))) {
      fail(file.string() + " is missing; put it back, or delete " + public_file(file).string() +
           " to give this host a new key");
    }
    make_folder(file.parent_path());
    const auto why = write_key_files(file, *members_[number].seeds, wishes_.replace_keys);
    if (!why.empty()) fail(why);
  }

  /// The key comes first: lists without their key could not be continued.
  void write_host_lists() const {
    const auto file = wishes_.output / actors::host_lists_file;
    if (lists_.new_key) {
      keep(file, lists_.content);
      const auto why = write_key_files(wishes_.output / organiser_key_name, *lists_.new_key, true);
      if (!why.empty()) fail(why);
    }
    put(file, lists_.content, everybody_reads);
  }

  void equip(std::size_t number) {
    const auto& host = f_.swarm.hosts.list[number];
    const member& own = members_[number];
    provisioned_host made{host.name, folder(host)};
    made.first = !is_there(made.folder / "swarm.yaml");
    made.lacks_key = !own.seeds && own.request == nullptr;
    made.peer = own.peer;
    make_folder(made.folder);
    auto& known = entry(host);
    known.key = made.folder / "node.key";
    if (own.fresh) made.changed.emplace_back("node.key");
    if (own.request != nullptr) {
      answer_request(own, made);
    } else if (tls_) {
      certify(host, made);
    }
    known.certificate = tls_ ? made.folder / "certificate.pem" : fs::path();
    known.tls_key = tls_ ? made.folder / "tls.key.pem" : fs::path();
    known.authority = tls_ ? made.folder / "authority.pem" : fs::path();
    const auto script = start_script(f_, known);
    keep(made.folder / "swarm.yaml", f_.swarm_text);
    keep(made.folder / "start.sh", script);
    give(made, "swarm.yaml", f_.swarm_text);
    give(made, actors::host_lists_file, lists_.content);
    for (auto& name : copy_code_to(made.folder)) made.changed.push_back(std::move(name));
    give(made, "start.sh", script);
    const auto packed = made.folder.string() + ".tar.gz";
    if (wishes_.archive || is_there(packed)) archive(made, packed);
    made_.push_back(std::move(made));
  }

  static void give(provisioned_host& to, const char* name, const std::string& content) {
    const auto file = std::ranges::find(host_files, std::string_view(name), &host_file::name);
    if (put(to.folder / name, content, file->rights)) to.changed.emplace_back(name);
  }

  void answer_request(const member& own, provisioned_host& made) const {
    made.fingerprint = own.request->fingerprint;
    put(made.folder / stored_request_name, own.request->pem, everybody_reads);
    if (!tls_) return;
    give(made, "certificate.pem", own.certificate);
    give(made, "authority.pem", authority_.certificate);
    made.until = must(expiry(own.certificate), made.name);
  }

  void certify(const host_options& host, provisioned_host& made) {
    const auto file = made.folder / "certificate.pem";
    const auto key_file = made.folder / "tls.key.pem";
    const bool has_key = is_there(key_file) && !wishes_.replace_keys;
    const auto key = has_key ? text_of(key_file) : fresh_tls_key();
    auto terms = this->terms(host.name);
    terms.addresses = must(names_of(host), "hosts.list");
    const bool holds =
        has_key && is_there(file) &&
        !actors::find_tls_fault({file, key_file, authority_file()}, {true, true, terms.addresses});
    if (!holds || wishes_.renew) {
      require_authority_key();
      const auto signed_one =
          must(host_certificate(key, terms, authority_), authority_key().string());
      give(made, "tls.key.pem", key);
      give(made, "certificate.pem", signed_one);
    }
    give(made, "authority.pem", authority_.certificate);
    made.until = must(expiry(text_of(file)), file.string());
  }

  void archive(const provisioned_host& made, const fs::path& into) const {
    std::vector<archived_file> files;
    for (const auto& one : host_files) {
      const auto file = made.folder / one.name;
      if (is_there(file)) files.push_back({made.name + '/' + one.name, text_of(file), one.rights});
    }
    for (const auto& one : f_.code)
      files.push_back({made.name + '/' + one.name, one.content, one.rights});
    put(into, transports::gzip(tar_archive(files, wishes_.now)), owner_only);
  }

  void write_fleet() {
    const auto here = fs::absolute(wishes_.output).lexically_normal();
    f_.swarm_path = here / "swarm.yaml";
    for (auto& host : f_.hosts) {
      for (auto* path : {&host.key, &host.certificate, &host.tls_key, &host.authority}) {
        if (!path->empty()) *path = fs::absolute(*path).lexically_normal();
      }
    }
    const auto text = to_yaml(f_, here);
    keep(here / "fleet.yaml", text);
    put(here / "fleet.yaml", text, everybody_reads);
  }

  fleet f_;
  const provision_wishes& wishes_;
  site_requests requests_{};
  std::vector<member> members_{};  // by the order of hosts.list

  std::string earlier_swarm_{};  // what the output had before
  bool tls_ = false;
  certificate_authority authority_{};  // without its key where that is elsewhere
  organiser_files lists_{};
  std::vector<provisioned_host> made_{};
};

}  // namespace

messages::result<std::vector<provisioned_host>, provision_fault> provision(
    fleet f, const provision_wishes& wishes) {
  try {
    return provisioner(std::move(f), wishes).work();
  } catch (const refused& r) {
    return messages::failure{r.why};
  }
}

}  // namespace starling::deploy
