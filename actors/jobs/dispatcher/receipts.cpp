#include "actors/jobs/dispatcher/receipts.hpp"

#include <algorithm>
#include <limits>
#include <span>

#include "actors/jobs/format/signed_document.hpp"
#include "messages/text/hexadecimal.hpp"

namespace starling::actors {

namespace {

job_error wrong_receipt() {
  return {job_fault::wrong_receipt,
          "the receipt is not of this shard and output, or one of them is too long"};
}

std::string receipt_text(const json_value& statement, const char* name) {
  const auto field = statement.find(name);
  if (field == statement.end() || !field->is_string()) throw wrong_receipt();
  return field->get<std::string>();
}

/// No shard has a number, a first item or a length beyond 32 bits.
std::uint32_t receipt_number(const json_value& statement, const char* name) {
  const auto field = statement.find(name);
  if (field == statement.end() || !field->is_number_integer()) throw wrong_receipt();
  const auto number = field->get<std::uint64_t>();
  if (number > std::numeric_limits<std::uint32_t>::max()) throw wrong_receipt();
  return static_cast<std::uint32_t>(number);
}

shard_answer answer_in(const json_value& statement, std::string document) {
  if (document.size() > messages::job_receipt_bytes_max) throw wrong_receipt();
  return {.id = {receipt_text(statement, "job"), receipt_number(statement, "shard"),
                 receipt_number(statement, "first"), receipt_number(statement, "items")},
          .status = receipt_text(statement, "status"),
          .task_hash = receipt_text(statement, "task_hash"),
          .output_hash = receipt_text(statement, "output_hash"),
          .receipt = std::move(document)};
}

json_value object_or_wrong_receipt(std::string_view text) {
  try {
    return parse_object(text);
  } catch (const job_error&) {
    throw wrong_receipt();
  }
}

/// The canonical text of a signed document.
std::string document_text(const std::string& statement, const messages::verification_key& key,
                          const messages::signature& signature) {
  return R"({"key":")" + messages::to_hex(key.bytes()) + R"(","signature":")" +
         messages::to_hex(signature.bytes()) + R"(","statement":)" + as_text(statement) + '}';
}

bool is_content_hash(const json_value& value) {
  constexpr std::size_t digits = 64;
  if (!value.is_string()) return false;
  const auto& text = value.get_ref<const std::string&>();
  return messages::is_lowercase_hex(text, digits);
}

messages::result<signed_answer, job_fault> answer_or_fault(
    const messages::job_shard_result& result) {
  try {
    return verified_result(result);
  } catch (const job_error& error) {
    return messages::failure{error.fault};
  }
}

}  // namespace

signed_answer verified_result(const messages::job_shard_result& result) {
  if (!verify(result.key, std::as_bytes(std::span(result.statement)), result.signed_as))
    throw job_error(job_fault::bad_signature, "the signature of a receipt is invalid");
  const auto statement = object_or_wrong_receipt(result.statement);
  auto answer = answer_in(statement, document_text(result.statement, result.key, result.signed_as));
  const auto bytes = result.output.bytes.bytes();
  answer.output.assign(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  const auto hash = result.output.is_inline() ? sha256(answer.output) : result.output.hash;
  if (receipt_text(statement, "type") != "starling receipt" || answer.id != result.id ||
      answer.output_hash != hash)
    throw wrong_receipt();
  return {peer_id_of(result.key), std::move(answer)};
}

checked_message check_message(const message_received& message) {
  checked_message checked{message.session, message.peer};
  auto decoded = messages::decode_worker_message(message.payload);
  if (!decoded) return checked;
  if (auto* status = std::get_if<messages::worker_status>(&*decoded)) {
    checked.content = std::move(*status);
    return checked;
  }
  std::vector<checked_result> results;
  for (const auto& result : std::get<messages::shard_results>(*decoded).results)
    results.push_back({result.id, result.output, answer_or_fault(result)});
  checked.content = std::move(results);
  return checked;
}

std::vector<std::string> files_in_output(const std::string& output) {
  std::vector<std::string> hashes;
  for (const auto& hash : object_or_wrong_receipt(output)) {
    if (!is_content_hash(hash)) throw wrong_receipt();
    hashes.push_back(hash.get<std::string>());
  }
  std::ranges::sort(hashes);
  hashes.erase(std::unique(hashes.begin(), hashes.end()), hashes.end());
  return hashes;
}

}  // namespace starling::actors
