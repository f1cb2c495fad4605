#include "deploy/report/verify_run.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <system_error>

#include <nlohmann/json.hpp>

#include "actors/audit/decryption_driver.hpp"
#include "actors/audit/retention/retention_record.hpp"
#include "actors/audit/verification_driver.hpp"
#include "deploy/report/html_report.hpp"
#include "deploy/report/members/record_check.hpp"
#include "deploy/report/page/earlier_wording.hpp"
#include "deploy/report/page/search/comparison.hpp"
#include "deploy/report/run_directory.hpp"
#include "deploy/report/run_json.hpp"
#include "messages/text/listed.hpp"

namespace starling::deploy {

namespace {

constexpr const char* compared_runs_format = "starling/compared-runs/1";
constexpr const char* report_page_file = "report.html";

std::string compared_runs_text(std::span<const report_input> runs) {
  nlohmann::json out = {{"format", compared_runs_format}};
  for (const auto& one : runs) {
    out["runs"].push_back({{"run", to_json(one.result, one.diagnosis)},
                           {"configuration", one.configuration},
                           {"topology", one.topology},
                           {"objective", one.objective ? to_json(*one.objective) : ""}});
  }
  return out.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + '\n';
}

/// The hash in the page makes every byte of `compared` count.
messages::result<std::string, std::string> page_with_comparison(const report_input& input,
                                                                const std::string& compared) {
  const auto others = parse_compared_runs(compared);
  if (!others) return messages::failure{others.error()};
  return html_report(input, *others) + "<!-- " + compared_runs_file + ' ' +
         actors::digest_of(compared).sha256 + " -->\n";
}

bool is_about_page(const file_problem& problem) {
  return problem.file == report_page_file || problem.file == compared_runs_file;
}

/// Whoever redraws a report has no key, so a page that differs from the signed one is accepted
/// only if it is exactly what the signed files give.
void accept_redrawn_page(const std::filesystem::path& directory, run_verification& found) {
  if (std::ranges::none_of(found.problems, is_about_page)) return;
  auto input = read_run_directory(directory);
  const auto page = read_whole(directory / report_page_file);
  if (!input || !page) return;
  std::error_code unknown;
  const bool has_comparison = std::filesystem::exists(
      std::filesystem::symlink_status(directory / compared_runs_file, unknown));
  const auto is_page = [&](bool has_earlier_layout) {
    input->has_earlier_layout = has_earlier_layout;
    if (!has_comparison)
      return in_present_wording(html_report(*input)) == in_present_wording(*page);
    const auto compared = read_whole(directory / compared_runs_file);
    const auto expected = page_with_comparison(*input, compared ? *compared : "");
    return expected && in_present_wording(*expected) == in_present_wording(*page);
  };
  if (!is_page(false) && (input->result.search || !is_page(true))) return;
  if (has_comparison)
    found.notes.push_back(std::string("report.html also shows the runs in ") + compared_runs_file +
                          ", which no signature covers");
  std::erase_if(found.problems, is_about_page);
}

void skip_report_page(const std::filesystem::path& /*directory*/, run_verification& found) {
  if (std::erase_if(found.problems, is_about_page) > 0)
    found.notes.emplace_back("report.html is not the signed page, and was not checked");
}

std::string verdict_text(const run_verification& found) {
  const auto records = std::to_string(found.records);
  switch (found.status) {
    case run_status::intact:
      return "intact: " + std::to_string(found.files) + " files" +
             (found.records > 0 ? ", " + records + " log records" : "");
    case run_status::altered:
      return "altered";
    case run_status::untrusted:
      return "untrusted: the files agree with the manifest, but a required signature is missing";
    case run_status::unfinished:
      return "unfinished: the run is still going or has crashed; the first " + records +
             " log records are intact, and nothing else was checked";
    case run_status::expired:
      return "expired: its content has been deleted; the hashes of " + records +
             " log records and the remaining files are intact";
    case run_status::disputed:
      return "disputed: the files are intact, but the hosts do not have one result";
    case run_status::no_manifest:
      break;
  }
  return "no manifest: nothing can be verified, because nobody has signed this folder";
}

}  // namespace

messages::result<std::vector<report_input>, std::string> parse_compared_runs(
    std::string_view text) {
  const messages::failure<std::string> malformed{"it is not a list of compared runs"};
  std::vector<report_input> runs;
  try {
    const auto all = nlohmann::json::parse(text);
    const auto& list = all.at("runs");
    if (all.at("format") != compared_runs_format || list.size() >= compared_max) return malformed;
    for (const auto& one : list) {
      auto& next = runs.emplace_back();
      auto result = from_json(one.at("run").get<std::string>(), &next.diagnosis);
      if (!result) return malformed;
      next.result = *std::move(result);
      one.at("configuration").get_to(next.configuration);
      one.at("topology").get_to(next.topology);
      const auto objective_text = one.at("objective").get<std::string>();
      if (objective_text.empty()) continue;
      auto objective = objective_from_json(objective_text);
      if (!objective) return malformed;
      next.objective = *std::move(objective);
    }
  } catch (const nlohmann::json::exception&) {
    return malformed;
  }
  return runs;
}

std::string why_inputs_are_altered(const std::filesystem::path& directory) {
  constexpr std::array<std::string_view, 9> inputs = {"run.json",
                                                      "swarm.yaml",
                                                      "topology.json",
                                                      "audit.jsonl",
                                                      "objective.json",
                                                      "model.safetensors",
                                                      actors::manifest_file,
                                                      actors::audit_log_file,
                                                      actors::tree_heads_file};
  const auto found = actors::verify_directory(directory, {});
  for (const auto& one : found.problems) {
    if (std::ranges::count(inputs, one.file) == 0) continue;
    return (directory / one.file).string() + " does not verify: " + one.detail;
  }
  if (found.status != run_status::unfinished) return {};
  return directory.string() + " is unfinished: its run is still going or has crashed";
}

messages::result<std::filesystem::path, std::string> write_report_page(
    const std::filesystem::path& directory, const report_input& input,
    std::span<const report_input> others) {
  std::error_code unknown;
  if (std::filesystem::exists(directory / "federation.json", unknown))  // which signs its own page
    return write_whole(directory / "redrawn.html", html_curves(input, others));
  const bool is_signed = std::filesystem::exists(directory / actors::manifest_file, unknown);
  if (!is_signed || others.empty()) {
    if (is_signed) std::filesystem::remove(directory / compared_runs_file, unknown);
    return write_whole(directory / report_page_file, html_report(input, others));
  }
  const auto compared = compared_runs_text(others);
  const auto page = page_with_comparison(input, compared);
  if (!page) return messages::failure{std::string(compared_runs_file) + ": " + page.error()};
  auto written = write_whole(directory / compared_runs_file, compared);
  if (!written) return written;
  return write_whole(directory / report_page_file, *page);
}

std::string to_text(const run_verification& found) {
  auto text = verdict_text(found) + '\n';
  for (const auto& one : found.problems) text += "  " + one.file + ": " + one.detail + '\n';
  if (!found.signer.empty()) {
    text += "signed by " + found.signer + (found.host.empty() ? "" : ", as host " + found.host) +
            (found.one_time_key ? ", a one-time key\n" : "\n");
  }
  for (const auto& one : found.cosignatures) {
    text += "cosigned by " + one.witness + ": " + std::to_string(one.records) + " records, at " +
            actors::utc_text(one.time) + '\n';
  }
  if (!found.result_signers.empty()) {
    text += "result of run " + found.run_id + " signed by " +
            messages::listed(found.result_signers) + '\n';
  }
  for (const auto& note : found.notes) text += "note: " + note + '\n';
  const bool passed = found.intact() || found.status == run_status::unfinished ||
                      found.status == run_status::expired;
  if (passed && !found.signer_trusted) {
    text +=
        "Checked integrity only: anyone can sign a folder. Name the signer that you trust "
        "with --signer.\n";
  }
  return text;
}

std::string to_json(const run_verification& found) {
  using object = nlohmann::ordered_json;
  object out = {{"status", to_string(found.status)},
                {"signer", found.signer},
                {"signer_trusted", found.signer_trusted},
                {"one_time_key", found.one_time_key},
                {"host", found.host},
                {"files", found.files},
                {"records", found.records},
                {"cosignatures", object::array()},
                {"problems", object::array()},
                {"notes", found.notes},
                {"run_id", found.run_id},
                {"result_signers", found.result_signers}};
  for (const auto& one : found.cosignatures) {
    out["cosignatures"].push_back(
        {{"witness", one.witness}, {"records", one.records}, {"time", one.time}});
  }
  for (const auto& one : found.problems) {
    out["problems"].push_back({{"file", one.file}, {"detail", one.detail}});
  }
  return out.dump(2, ' ', false, object::error_handler_t::replace) + '\n';
}

}  // namespace starling::deploy

starling::run_verification starling::verify_run(const std::filesystem::path& directory,
                                                const run_trust& trust) {
  auto found = actors::verify_directory(
      directory, trust, trust.skip_page ? deploy::skip_report_page : deploy::accept_redrawn_page);
  if (!found.problems.empty() && std::ranges::all_of(found.problems, deploy::is_about_page))
    found.notes.emplace_back(
        "only the page differs, as it does if another release has redrawn it. --skip-page verifies "
        "its inputs alone, and `starling report` draws it from them again");
  actors::check_encryption(directory, trust.key.get(), found);
  deploy::check_result_record(directory, trust, found);
  return found;
}

starling::actors::expiry_outcome starling::expire_run(const std::filesystem::path& directory,
                                                      messages::wall_time now, bool dry_run) {
  return actors::expire_directory(directory, {now, dry_run, deploy::accept_redrawn_page});
}
