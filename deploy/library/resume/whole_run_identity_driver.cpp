// What ties the starts and the hosts of one run together.
#include <fcntl.h>
#include <sodium.h>
#include <sys/stat.h>
#include <algorithm>
#include <map>
#include <mutex>

#include "actors/audit/manifest/directory_driver.hpp"
#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/identity/run_identity.hpp"
#include "actors/exchange/buckets/bucket_keys.hpp"
#include "actors/network/host/settings/host_settings.hpp"
#include "actors/privacy/privacy_account_driver.hpp"
#include "actors/system/descriptor_driver.hpp"
#include "actors/system/durable_write_driver.hpp"
#include "deploy/library/state/swarm_identity.hpp"
#include "deploy/library/whole_run.hpp"
#include "messages/text/hexadecimal.hpp"
#include "optimizers/core/models/partial_model.hpp"

namespace starling::deploy {

struct whole_run::rejected_hosts {
  std::mutex mutex;
  std::map<std::string, std::string> keys;  ///< By host.
};

void whole_run::reject_other_settings() {
  rejected_ = std::make_shared<rejected_hosts>();
  if (!wishes_.host) return;
  wishes_.host->on_mismatch = [rejected = rejected_](std::string_view host, std::string_view keys) {
    const std::scoped_lock lock(rejected->mutex);
    rejected->keys[std::string(host)] = keys;
  };
}

void whole_run::identify_run() {
  auto& run = ready_.run;
  actors::agreement_terms terms{actors::to_lines(binding_settings(options_)),
                                run.resumed ? run.resumed->note("nonce") : ""};
  if (!messages::is_lowercase_hex(terms.nonce, 32)) {
    if (sodium_init() < 0) throw std::runtime_error("libsodium cannot be used here");
    std::array<std::byte, 16> fresh{};
    randombytes_buf(fresh.data(), fresh.size());
    terms.nonce = messages::to_hex(fresh);
  }
  if (host_) terms.key = {host_->self, &host_->self->keys.signing()};
  if (part_)
    terms.whole_model = [part = part_](const messages::tensor& model) {
      return part->whole_of(model);
    };
  run.checkpoint_notes["nonce"] = terms.nonce;
  run.checkpoint_notes["settings"] = actors::to_lines(trajectory_settings(options_));
  run.agreement = std::make_shared<const actors::agreement_terms>(std::move(terms));
  if (host_ && run.privacy) run.privacy->follow_swarm();
  if (host_ && run.secure_keys && run.nodes_here() > 0) keep_secure_sums();
  if (std::holds_alternative<rule::automatic>(options_.aggregation.rule)) {
    tell(run_news::kind::remark, "defence: " + actors::rule_text(run, {1}));
  }
}

/// The file is named after the settings, not the run id, which another host can change.
void whole_run::keep_secure_sums() {
  constexpr std::size_t sums_bytes_max = std::size_t{256} << 20U;
  const auto suffix =
      '.' + actors::run_id_of(ready_.run.agreement->settings, "").substr(0, 8) + ".sums";
  for (const std::string& beside :
       {wishes_.host.value_or(host_flags{}).key, options_.checkpoint.path.string()}) {
    if (beside.empty()) continue;
    const std::filesystem::path path = beside + suffix;
    const auto file = std::make_shared<actors::descriptor>(
        ::open(path.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, S_IRUSR | S_IWUSR));
    if (!file->open() || !actors::flush_directory(path.parent_path())) continue;
    const auto earlier = actors::read_bounded(path, sums_bytes_max);
    if (!earlier)
      throw invalid_swarm("secure_aggregation.enabled", path.string() + ": " + earlier.error());
    ready_.run.secure_keys->keep_survivors_in(std::make_shared<actors::survivor_log>(
        *earlier,
        [file](const std::string& line) { return actors::append_lines(file->number(), line); }));
    sums_file_ = path;
    return;
  }
  ready_.run.warnings.emplace_back(
      "after a restart, this host could repeat a secure round with other members: make the folder "
      "of its key or of checkpoint.path writable");
}

void whole_run::complete_warnings(run_result& result) {
  if (!rejected_) return;  // a federated program

  const std::scoped_lock lock(rejected_->mutex);
  for (const auto& [host, keys] : rejected_->keys) {
    result.warnings.push_back(std::string("host ")
                                  .append(host)
                                  .append(" was rejected: its settings differ in ")
                                  .append(keys));
  }
  const auto is_other = [&](const site_record& site) {
    return site.host != result.host && (site.rounds > 0 || site.state == "finished");
  };
  if (!rejected_->keys.empty() && result.succeeded() && result.agreed &&
      std::ranges::none_of(result.agreed->record.sites, is_other)) {
    result.stopped_by = stop_reason::no_agreement;
    result.detail = "no other host has the settings of this one, so it has trained alone";
  }
  for (auto i = warned_before_; i < result.warnings.size(); ++i)
    tell(run_news::kind::warning, result.warnings[i]);
  std::error_code ignored;
  if (result.succeeded() && !sums_file_.empty()) std::filesystem::remove(sums_file_, ignored);
}

}  // namespace starling::deploy
