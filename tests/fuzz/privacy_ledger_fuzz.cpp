#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "optimizers/privacy/accounting/accountant.hpp"
#include "optimizers/privacy/ledger/ledger_text.hpp"

using namespace starling::optimizers;

namespace {

void check_ledger_text(std::string_view text) {
  const auto ledger = ledger_from_text(text);
  if (!ledger) return;
  const auto again = ledger_from_text(ledger_to_text(*ledger));
  if (!again || *again != *ledger) std::abort();
  if (!(epsilon_spent(ledger->entries, 1e-5) >= 0)) std::abort();
}

}  // namespace

/// A ledger that is accepted survives being written, and has an epsilon. The input is also tried
/// with a correct checksum, which a fuzzer could not find.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);  // NOLINT
  check_ledger_text(text);
  check_ledger_text(with_ledger_checksum(text.substr(0, text.rfind("checksum "))));
  return 0;
}
