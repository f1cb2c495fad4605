#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/identity/round_set.hpp"
#include "actors/core/reports/result_record.hpp"
#include "messages/security/keys.hpp"
#include "messages/types/tensor.hpp"

namespace starling::actors {

inline constexpr std::size_t model_chunk_bytes = std::size_t{256} << 10U;

/// What a process brings to the agreement.
struct agreement_terms {
  std::string settings;  ///< Those that bind the hosts, as lines.
  std::string nonce;     ///< Fresh: 32 hexadecimal digits. A checkpoint's takes its place.
  std::shared_ptr<const messages::signing_pair> key{};  ///< Only on a host.
  /// The model as it is saved, where only a part of it is trained; empty: as it is.
  std::function<messages::tensor(const messages::tensor&)> whole_model{};
  std::string quorum_settings{};  ///< For `settings`, if the run takes `host_rule::quorum` later.
  /// The site then releases the final figures, and signs the privacy that it has spent.
  bool in_federation = false;
  std::size_t smallest_cell = 0;      ///< Figures of fewer examples stay here.
  std::string process_nonce = nonce;  ///< Fresh also in a process that resumes.
};

/// The rounds in which other hosts have used a trained update of a site.
struct site_usage {
  std::uint32_t host = 0;
  round_set rounds{};

  static constexpr auto name = "site_usage";
  static constexpr auto fields(auto& self) { return std::tie(self.host, self.rounds); }
};

/// See docs/protocols/agreement.md.
struct agreement_message {
  enum kind : std::uint8_t {
    hello,       ///< `number` is its last round; `text` and the record's epsilon are a forecast.
    evaluation,  ///< Of round `number`, on `size` examples.
    report,      ///< Its own result. The model has `size` bytes; `text` is its privacy history.
                 ///< With islands, `loss` is the value of its best point.
    signature,   ///< `text` signs the record, at attempt `number`.
    withdrawal,  ///< Its run has failed; privacy as in a report.
    request,     ///< For the model with hash `text`, from byte `number`.
    chunk,       ///< The answer; without bytes, the sender lacks the model.
    senders,     ///< A lower aggregator has closed round `number`. `bytes`: 1 for each host in it.
    progress,    ///< It has fetched `number` chunks of the nodes' models so far.
    figures,     ///< Of the agreed model with hash `text`, on `size` examples.
    usage,       ///< Only `used`: what is new since the last.
    stopping,    ///< It has been told to stop, and would agree on a model with others that are.
  };

  std::uint8_t what = hello;
  std::uint64_t number = 0;
  std::uint64_t size = 0;
  std::string text{};
  agreed_record record{};
  messages::real loss{};
  messages::real accuracy{};
  std::vector<std::uint8_t> bytes{};
  std::string nonce{};
  bool established = false;        ///< Rounds have closed under that nonce.
  std::vector<site_usage> used{};  ///< With a hello or a report: all that the sender knows.
  bool counts_use = false;         ///< True in a report; release 0.5.0 asks for it.
  bool returns = false;            ///< With a withdrawal: it has stopped, and expects to be back.
  /// With sparse links a record has no sites, and a signature has the hash of the whole instead.
  std::string record_hash{};
  std::string own_data{};   ///< With a hello: a mark of its data that only the sender can check.
  std::string your_data{};  ///< The first such mark that the run has had of the recipient.
  /// With a hello or a report: as `used`, for the sites that only earlier lists have.
  std::vector<site_usage> used_of_removed{};

  static constexpr auto name = "agreement";
  static constexpr auto fields(auto& self) {
    return std::tie(self.what, self.number, self.size, self.text, self.record, self.loss,
                    self.accuracy, self.bytes, self.nonce, self.established, self.used,
                    self.counts_use, self.returns, self.record_hash, self.own_data, self.your_data,
                    self.used_of_removed);
  }
};

/// The `bytes` of a report, from a host with `hosts.agree_on_model`.
struct bundle_offer {
  std::string hash{};       ///< Of its nodes' models, one after the other.
  std::uint64_t count = 0;  ///< Of those; 0: it has none to offer.

  static constexpr auto name = "bundle_offer";
  static constexpr auto fields(auto& self) { return std::tie(self.hash, self.count); }
};
std::vector<std::uint8_t> encode_offer(const bundle_offer& offer);
/// None where the report has no valid one.
std::optional<bundle_offer> offer_in(const agreement_message& report);

std::vector<std::uint8_t> encode_agreement(const agreement_message& message);
/// None where the bytes are no such message of a swarm with so many hosts, or exceed a limit.
std::optional<agreement_message> decode_agreement(std::span<const std::uint8_t> bytes,
                                                  std::size_t hosts);

/// The public key and the signature, in hexadecimal.
std::string sign_record(const agreed_record& record, const messages::signing_pair& key);
/// The peer id of the signer; empty where `signature` is none of this record.
std::string signer_of_record(const agreed_record& record, std::string_view signature);
/// What the protections of a record say of the typed schema with this hash.
std::string schema_clause(const std::string& hash);
/// Orders records, and tells them apart.
std::string record_bytes(const agreed_record& record);

}  // namespace starling::actors
