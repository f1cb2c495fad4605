#include "actors/audit/retention/expiry_record.hpp"

#include <algorithm>
#include <span>

#include <nlohmann/json.hpp>

#include "messages/text/base64.hpp"

namespace starling::actors {

namespace {

constexpr const char* expiry_format = "starling/expiry/1";

}  // namespace

std::string to_json(const expiry_record& record) {
  static_assert(sizeof(messages::merkle_hash) == messages::merkle_hash::size);
  nlohmann::ordered_json out = {{"format", expiry_format},
                                {"time_us", record.time.time_since_epoch().count()}};
  out["deleted"] = record.deleted;
  out["retention"] = record.retention_line;
  out["leaves"] = messages::encode_base64(std::as_bytes(std::span(record.leaves)));
  return out.dump(1) + '\n';
}

messages::result<expiry_record, std::string> parse_expiry(std::string_view text) {
  const messages::failure<std::string> malformed{std::string("it is not of the format ") +
                                                 expiry_format};
  try {
    const auto all = nlohmann::json::parse(text);
    if (!all.at("time_us").is_number_unsigned()) return malformed;
    expiry_record out;
    out.time += std::chrono::microseconds(all.at("time_us").get<std::int64_t>());
    all.at("deleted").get_to(out.deleted);
    all.at("retention").get_to(out.retention_line);
    const auto leaves =
        messages::decode_base64(all.at("leaves").get_ref<const std::string&>()).value_or("");
    constexpr auto size = messages::merkle_hash::size;
    for (auto rest = messages::text_bytes(leaves); rest.size() >= size; rest = rest.subspan(size)) {
      out.leaves.push_back(*messages::merkle_hash::from(rest.first(size)));
    }
    if (to_json(out) != text) return malformed;
    return out;
  } catch (const nlohmann::json::exception&) {
    return malformed;
  }
}

messages::result<logged_retention, std::string> check_expiry(const expiry_record& record,
                                                             bool finished,
                                                             messages::wall_time now) {
  auto retention = parse_retention_line(record.retention_line);
  const auto& leaves = record.leaves;
  if (!retention || retention->index >= leaves.size() ||
      (finished && retention->index + 2 != leaves.size()) ||
      leaves[retention->index] !=
          messages::leaf_hash(messages::text_bytes(record.retention_line))) {
    return messages::failure{"its retention record is not the one that the log has"};
  }
  if (std::min(record.time, now) < retention->due()) {
    return messages::failure{"the files were deleted early: they expire at " +
                             utc_text(retention->due())};
  }
  return *std::move(retention);
}

}  // namespace starling::actors
