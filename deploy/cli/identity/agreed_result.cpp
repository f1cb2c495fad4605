#include "deploy/cli/identity/agreed_result.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <stdexcept>

#include <nlohmann/json.hpp>

#include "actors/core/identity/agreement_message.hpp"
#include "actors/system/output_directory_driver.hpp"
#include "deploy/report/members/record_json.hpp"
#include "deploy/report/run_directory.hpp"
#include "deploy/report/verify_run.hpp"
#include "messages/security/files/encrypted_input.hpp"
#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"
#include "messages/types/content_hash.hpp"
#include "optimizers/core/model_files/model_hashes.hpp"
#include "optimizers/core/model_files/sharded_model.hpp"

namespace starling::deploy {

namespace {

namespace fs = std::filesystem;

[[noreturn]] void reject_folder(const fs::path& folder, const std::string& why) {
  throw std::runtime_error(folder.string() + ' ' + why);
}

std::string content_of_file(const fs::path& file) {
  auto content = read_whole(file);
  if (!content) throw std::runtime_error(content.error());
  return *std::move(content);
}

/// The record covers the model's numbers, and only the manifest its names, shapes and metadata.
void require_listed_signer(const fs::path& folder, const std::vector<host_options>& hosts) {
  if (std::error_code unknown; !is_directory(folder, unknown))
    reject_folder(folder, "is not a run folder");
  const auto found = verify_run(folder, {.skip_page = true});
  if (!found.problems.empty()) {
    reject_folder(folder,
                  "does not verify: " + found.problems[0].file + ": " + found.problems[0].detail);
  }
  if (found.status == run_status::unfinished) reject_folder(folder, "is unfinished");
  if (found.status == run_status::expired) reject_folder(folder, "has expired");
  if (!found.intact()) reject_folder(folder, "is not signed: it has no manifest");
  if (std::ranges::count(hosts, found.signer, &host_options::peer) == 0) {
    reject_folder(folder,
                  "is not from this swarm: its signer " + found.signer + " is not in hosts.list");
  }
}

signed_result signed_result_in(const fs::path& folder) {
  const auto text = content_of_file(folder / "run.json");
  if (messages::is_sealed_file(text))
    reject_folder(folder, "is encrypted, so its result cannot be checked");
  const auto run = nlohmann::json::parse(text, nullptr, false);
  run_result result;
  if (const auto why = read_record(run, result)) reject_folder(folder / "run.json", *why);
  if (!result.agreed || result.agreed->signatures.empty())
    reject_folder(folder, "has no signed result: the run did not finish on that host");
  return *std::move(result.agreed);
}

/// Returns the names of the signers. Guests do not count, and a key counts once.
std::vector<std::string> require_majority(const fs::path& folder, const signed_result& agreed,
                                          const std::vector<host_options>& hosts) {
  std::set<std::string> keys;
  for (const auto& one : agreed.signatures)
    keys.insert(actors::signer_of_record(agreed.record, one.value));
  keys.erase("");
  std::vector<std::string> signers;
  std::size_t listed = 0;
  for (const auto& host : hosts) {
    if (host.is_seat()) continue;
    ++listed;
    if (keys.erase(host.peer) > 0) signers.push_back(host.name);
  }
  if (2 * signers.size() > listed) return signers;
  reject_folder(folder, "has a result that " + std::to_string(signers.size()) + " of the " +
                            std::to_string(listed) + " hosts in hosts.list have signed, and " +
                            std::to_string(listed / 2 + 1) + " are needed");
}

void require_signed_model(const fs::path& folder, const optimizers::stored_model& model,
                          const agreed_record& record) {
  messages::content_hash hash;
  std::vector<float> values;
  for (const auto& block : model.layout()) {
    values.resize(block.size());
    model.read(block, values);
    hash.add(std::as_bytes(std::span(values)));
  }
  if (hash.hex() == record.model_hash) return;
  std::string why = "has a model whose hash is not the signed one";
  if (model.metadata().contains("personal_layers")) {
    why += "\nhint: with personal layers, the hosts sign only the shared ones";
  } else if (model.metadata().contains("members")) {
    why +=
        "\nhint: a Python model cannot be checked if its file has other tensors than the exchanged "
        "ones, such as frozen weights";
  }
  reject_folder(folder, why);
}

void write_model(const fs::path& file, const optimizers::stored_model& model,
                 const optimizers::model_file_visitor& write) {
  auto notes = model.metadata();
  if (notes.contains("members")) {  // it has tensors of other types, and no notes on any data
    write("model.safetensors", content_of_file(file));
    if (const auto config = model.folder() / "config.json"; exists(config))
      write("config.json", content_of_file(config));
    return;
  }
  // These describe the other host's own rows and units.
  for (const char* own : {"input_min", "input_max", "site"}) notes.erase(own);
  if (notes.contains("embedder_hash")) {
    write(optimizers::embedder_file_name,
          content_of_file(model.folder() / optimizers::embedder_file_name));
  }
  optimizers::sharding how;
  if (!notes.contains("parts")) how.bytes_max = std::numeric_limits<std::size_t>::max();
  optimizers::for_each_shard(
      model.layout(), [&](const auto& block, auto into) { model.read(block, into); },
      std::move(notes), how, write);
}

}  // namespace

std::string export_agreed_result(const fs::path& folder, const std::vector<host_options>& hosts,
                                 const fs::path& output) {
  require_listed_signer(folder, hosts);
  const auto agreed = signed_result_in(folder);
  const auto signers = require_majority(folder, agreed, hosts);
  const auto& record = agreed.record;
  if (record.model_hash.empty())
    reject_folder(folder, "has no agreed model: the hosts' models differ by design");
  const auto found = optimizers::model_of_folder(folder);
  const auto source = found.signed_file == found.file ? folder : found.signed_file;
  const auto file = optimizers::model_files_in(source).front();
  const optimizers::stored_model model({source});
  require_signed_model(folder, model, record);

  if (const auto why = actors::output_directory().claim(output); !why.empty())
    throw std::runtime_error("-o: " + why);
  const auto write = [&output](const std::string& name, std::string_view content) {
    if (const auto written = write_whole(output / name, content); !written)
      throw std::runtime_error(written.error());
  };
  write_model(file, model, write);
  write("result_record.json", record_json(agreed) + '\n');
  return "model " + record.model_hash + " of run " + messages::printable(record.run_id) +
         " after " + std::to_string(record.rounds) + " rounds, signed by " +
         messages::listed(signers);
}

}  // namespace starling::deploy
