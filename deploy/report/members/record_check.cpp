#include "deploy/report/members/record_check.hpp"

#include <algorithm>

#include "actors/audit/encryption/file_cipher_driver.hpp"
#include "actors/audit/manifest/directory_driver.hpp"
#include "actors/core/identity/agreement_message.hpp"
#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/json_values.hpp"
#include "deploy/report/members/record_json.hpp"
#include "optimizers/core/data/typed_schema.hpp"
#include "optimizers/core/model_files/safetensors.hpp"

namespace starling::deploy {

namespace {

/// Only the record, the hash of the swarm's model or else of the host's, and the ending as
/// `detail`; none where they cannot be read.
std::optional<run_result> recorded_result(const std::filesystem::path& directory,
                                          const run_key& key) {
  constexpr std::size_t result_bytes_max = 256U << 20U;
  auto text = actors::read_bounded(directory / "run.json", result_bytes_max);
  if (!text) return std::nullopt;
  if (key) {
    if (auto opened = key->open(*text)) *text = *std::move(opened);
  }
  const auto run = nlohmann::json::parse(*text, nullptr, false);
  run_result result;
  if (!run.is_object() || read_record(run, result)) return std::nullopt;
  std::optional<std::string> complaint;
  object_reader in(run, "", complaint);
  in.read("model_hash", result.model_hash);
  if (const auto* agreed = in.find("swarm_model"))
    object_reader(*agreed, "", complaint).read("hash", result.model_hash);
  in.read("stopped_by", result.detail);
  return result;
}

/// Empty unless the folder's model can be read, and has a typed schema.
std::string schema_hash_in(const std::filesystem::path& directory, const run_key& key) {
  constexpr std::size_t model_bytes_max = 256U << 20U;
  auto bytes = actors::read_bounded(directory / "model.safetensors", model_bytes_max);
  if (!bytes) return {};
  if (key) {
    if (auto opened = key->open(*bytes)) *bytes = *std::move(opened);
  }
  const auto model = optimizers::from_safetensors(*bytes);
  if (!model || !model->metadata.contains(optimizers::schema_key)) return {};
  return optimizers::schema_hash(model->metadata.at(optimizers::schema_key));
}

void dispute(run_verification& found, const std::string& detail) {
  found.status = run_status::disputed;
  found.problems.push_back({file_problem::kind::untrusted, "run.json", printable(detail)});
}

void check_record_signatures(const signed_result& agreed, run_verification& found) {
  for (const auto& site : agreed.record.sites) {
    const auto signature =
        std::ranges::find(agreed.signatures, site.host, &signed_result::signature::host);
    if (signature == agreed.signatures.end()) {
      if (site.peer.starts_with("invited by ")) continue;
      const bool dissents = std::ranges::count(agreed.dissenters, site.host) > 0;
      found.notes.push_back(
          printable("host " + site.host +
                    (dissents ? " has signed for another model"
                              : " has not signed the result (" + site.state + ')')));
    } else if (!site.peer.empty() &&
               actors::signer_of_record(agreed.record, signature->value) == site.peer) {
      found.result_signers.push_back(printable(site.host));
    } else {
      dispute(found, "the result record is not the one that host " + site.host + " has signed");
    }
  }
}

}  // namespace

void check_result_record(const std::filesystem::path& directory, const run_trust& trust,
                         run_verification& found) {
  if (!found.intact() || found.host.empty()) return;
  const auto own = recorded_result(directory, trust.key);
  if (!own) return;
  const bool is_signed = own->agreed && !own->agreed->signatures.empty();
  const auto record = own->agreed.value_or(signed_result{}).record;
  if (own->detail == to_string(stop_reason::no_agreement))
    dispute(found, "this host did not agree with the others on the result");
  if (own->agreed && !is_signed)
    found.notes.emplace_back("the run failed here, so no host has signed its result");
  if (own->agreed && is_signed) {
    found.run_id = printable(record.run_id);
    check_record_signatures(*own->agreed, found);
    if (const auto hash = schema_hash_in(directory, trust.key);
        !hash.empty() && record.protections.find(actors::schema_clause(hash)) == std::string::npos)
      dispute(found, "the saved model has another table schema than the result record");
    if (record.model_hash.empty()) {
      found.notes.emplace_back("the hosts' models differ by design");
      return;
    }
    if (found.intact() && record.model_hash != own->model_hash)
      dispute(found, "the saved model is not the one in the result record");
  }
  for (const auto& path : trust.witness_directories) {
    const auto other = recorded_result(path, trust.key);
    if (!other || other->model_hash.empty() || other->model_hash == own->model_hash) continue;
    const auto text = path.string() + " has another model: " + other->model_hash;
    if (is_signed && other->agreed && !other->agreed->signatures.empty()) {
      dispute(found, text);
    } else {
      found.notes.push_back(printable(text));
    }
  }
}

}  // namespace starling::deploy
