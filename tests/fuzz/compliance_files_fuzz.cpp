#include <cstddef>
#include <cstdint>
#include <string_view>

#include "actors/audit/encryption/sealed_records.hpp"
#include "actors/audit/retention/expiry_record.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;

/// Any bytes, as an encrypted record, a sealed stream, a retention record or an expiry record,
/// give a value or an error. The seeds are encrypted with the key of all zeros.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const actors::file_cipher cipher((messages::file_key()));
  const std::string_view text(reinterpret_cast<const char*>(data), size);  // NOLINT
  if (const auto line = actors::open_log_line(text, cipher)) require(line->size() < size);
  if (const auto stream = actors::open_sealed_stream(text, cipher)) {
    require(stream->content.size() < size);
  }
  if (const auto retention = actors::parse_retention_line(text)) {
    require(retention->due() > retention->time);
    require(!actors::utc_text(retention->due()).empty());
  }
  if (const auto expiry = actors::parse_expiry(text)) {
    require(to_json(*expiry) == text);
    require(!actors::check_expiry(*expiry, false, {}));  // nothing is due in 1970
  }
  return 0;
}
