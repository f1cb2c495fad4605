#include "deploy/library/run_wishes.hpp"

#include <iostream>
#include <utility>

#include "actors/core/reports/run_event.hpp"
#include "deploy/library/state/input_fingerprints.hpp"
#include "deploy/library/state/run_recorder_driver.hpp"

namespace starling {

run_event event_of(const run_news& news) {
  using kind = run_event::kind;
  const auto cause = news.why.cause;
  const bool is_lost = cause == run_cause::host_lost || cause == run_cause::hosts_missing;
  const bool is_plain = news.what == run_news::kind::remark &&
                        (cause == run_cause::unspecified || cause == run_cause::host_left);
  return {.what = is_lost                             ? kind::host_lost
                  : cause == run_cause::host_rejected ? kind::host_rejected
                  : is_plain                          ? kind::remark
                                                      : kind::warning,
          .why = news.why,
          .other_hosts = news.host,
          .text = news.text};
}

}  // namespace starling

namespace starling::deploy {

process_files files_of_process(const run_wishes& wishes) {
  process_files own{.key = wishes.signing_key.value_or(""),
                    .report = wishes.report.value_or(""),
                    .resume = wishes.resume.value_or("")};
  if (!wishes.host) return own;
  own.host = wishes.host->name;
  own.data = wishes.host->data;
  own.key = wishes.host->key;
  return own;
}

recorder_options recorder_options_of(const run_wishes& wishes) {
  if (wishes.signing_key) {
    if (wishes.host) throw invalid_swarm("--key", "a host signs with its own key");
    if (!wishes.report) throw invalid_swarm("--key", "there is no report to sign");
    if (wishes.signing_key->empty()) throw invalid_swarm("--key", "names no file");
  }
  recorder_options options;
  options.on_problem = [tell = wishes.on_news](const std::string& text) {
    if (tell) tell({run_news::kind::problem, text, {}, false, {run_cause::write_failed}});
  };
  options.on_finding = [tell = wishes.on_news](const std::string& host,
                                               const std::string& finding) {
    const auto text = "host " + host + ": " + finding;
    if (tell) tell({run_news::kind::problem, text, {}, false, {run_cause::host_accused}});
  };
  options.on_remark = [tell = wishes.on_news](const std::string& text) {
    if (tell) tell({run_news::kind::remark, text, {}, true});
    if (!tell) std::cerr << text + '\n';
  };
  if (!wishes.report) return options;
  auto signer = signer_of(wishes.signing_key.value_or(""));
  if (!signer) throw invalid_swarm("--key", signer.error());
  options.directory = *wishes.report;
  options.signer = *std::move(signer);
  options.resumed_from = wishes.resume.value_or("").string();
  options.started_from = wishes.start_from.value_or("").string();
  if (wishes.host) options.data_source = wishes.host->data;
  options.unlisted = wishes.unlisted_files;
  return options;
}

void run_wishes::tell(run_news::kind what, const std::string& text, attribution why) const {
  if (text.empty()) return;
  if (on_news) on_news({what, text, {}, false, std::move(why)});
  if (!on_news && what == run_news::kind::warning) std::cerr << "warning: " + text + '\n';
}

}  // namespace starling::deploy
