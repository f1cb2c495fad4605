#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/time.hpp"

namespace starling::actors {
class file_cipher;
}

namespace starling {

/// What a run's files are encrypted with; see `read_run_key`.
using run_key = std::shared_ptr<const actors::file_cipher>;

/// Whom a verifier trusts. It must not come from the directory that is being verified.
struct run_trust {
  std::string signer{};  ///< A peer id; empty: any key is accepted, which shows integrity only.
  std::vector<std::string> witnesses{};  ///< Peer ids that must each have cosigned the whole log.
  /// Run directories of other hosts: the log must be the one that each of them has cosigned.
  std::vector<std::filesystem::path> witness_directories{};
  run_key key{};  ///< With it, the files of an encrypted run must also decrypt.
  std::optional<messages::wall_time> now{};  ///< For a run's retention; none: the system's clock.
  bool skip_page = false;  ///< Only the inputs of report.html are checked, not the page.
};

enum class run_status : unsigned char {
  intact,
  altered,      ///< A file was changed, added or removed.
  untrusted,    ///< The files agree with the manifest, but a trusted signature is missing.
  unfinished,   ///< The run is still going, or has crashed; its log is intact as far as signed.
  no_manifest,  ///< Nothing can be checked, as in a directory of an earlier release.
  expired,      ///< Its files were deleted when their retention had passed; the rest is intact.
  disputed,     ///< The files are intact, but the hosts do not have one result.
};
constexpr std::string_view to_string(run_status status) {
  constexpr std::array<std::string_view, 7> names = {
      "intact", "altered", "untrusted", "unfinished", "no_manifest", "expired", "disputed"};
  return names[static_cast<std::size_t>(status)];
}

struct file_problem {
  enum class kind : unsigned char { changed, added, missing, untrusted };
  kind what = kind::changed;
  std::string file;  ///< From the directory; unusual bytes are percent-encoded.
  std::string detail;
};

struct log_cosignature {
  std::string witness;        ///< Its peer id.
  std::uint64_t records = 0;  ///< How many of the first records it covers.
  std::uint64_t time = 0;     ///< By the witness's clock, in seconds since 1970.
};

struct run_verification {
  run_status status = run_status::no_manifest;
  std::string signer{};  ///< The peer id that has signed; empty where nobody has.
  std::string host{};    ///< What the signer calls itself; empty for a single process.
  bool one_time_key = false;
  bool signer_trusted = false;  ///< False: integrity was checked, but not who has signed.
  std::uint64_t files = 0;      ///< Those that were checked.
  std::uint64_t records = 0;    ///< Of the log, under a signed head.
  std::vector<log_cosignature> cosignatures{};
  std::vector<file_problem> problems{};
  std::vector<std::string> notes{};  ///< What is not covered, and forks of other hosts' logs.
  std::string run_id{};              ///< Of the result record; empty where there is none.
  std::vector<std::string> result_signers{};  ///< The hosts whose signature of it is valid.

  [[nodiscard]] bool intact() const { return status == run_status::intact; }
};

}  // namespace starling
