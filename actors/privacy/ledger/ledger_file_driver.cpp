#include "actors/privacy/ledger/ledger_file_driver.hpp"

#include <cerrno>
#include <functional>
#include <string>
#include <string_view>
#include <system_error>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "actors/system/descriptor_driver.hpp"
#include "actors/system/durable_write_driver.hpp"
#include "actors/system/file_lock_driver.hpp"
#include "actors/system/output_place_driver.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "optimizers/privacy/ledger/ledger_text.hpp"

namespace starling::actors {
namespace {

using optimizers::ledger_error;
using optimizers::privacy_ledger;

messages::failure<ledger_error> ledger_storage_error(std::string message) {
  return {{ledger_error::kind::storage, std::move(message)}};
}

/// Adds the reason for the last failed system call.
messages::failure<ledger_error> ledger_system_error(const char* what) {
  const std::error_code reason(errno, std::generic_category());
  return ledger_storage_error(std::string(what) + ": " + reason.message());
}

ledger_file::outcome read_ledger_at(const std::filesystem::path& path) {
  const descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY));
  if (!file.open() && errno == ENOENT) return privacy_ledger{};
  struct stat status{};
  if (!file.open() || ::fstat(file.number(), &status) != 0) {
    return ledger_system_error("cannot read the privacy ledger");
  }
  if (!S_ISREG(status.st_mode)) {
    return ledger_storage_error("a privacy ledger must be a regular file");
  }
  std::string text(optimizers::ledger_bytes_max + 1, '\0');
  std::size_t size = 0;
  while (size < text.size()) {
    const auto count = ::read(file.number(), text.data() + size, text.size() - size);
    if (count == 0) break;
    if (count > 0) size += static_cast<std::size_t>(count);
    if (count < 0 && errno != EINTR) return ledger_system_error("cannot read the privacy ledger");
  }
  auto ledger = optimizers::ledger_from_text(std::string_view(text).substr(0, size));
  if (!ledger) return ledger_storage_error(ledger.error());
  return *std::move(ledger);
}

/// Creates a directory and its parents so that they survive a power failure.
bool create_ledger_directory(const std::filesystem::path& directory) {
  if (::access(directory.c_str(), F_OK) == 0) return true;
  return directory.has_relative_path() && create_ledger_directory(directory.parent_path()) &&
         (::mkdir(directory.c_str(), 0777) == 0 || errno == EEXIST) &&
         flush_directory(directory.parent_path());
}

using ledger_change = std::function<ledger_file::outcome(privacy_ledger)>;

ledger_file::outcome change_ledger_at(const std::filesystem::path& named,
                                      const ledger_change& change) {
  // Symbolic links are followed first, so that all names of a ledger share one lock.
  std::error_code error;
  const auto path = std::filesystem::absolute(place_of(named).path, error);
  if (error || !path.has_filename()) {
    return ledger_storage_error("a privacy ledger needs a file name");
  }
  if (struct stat status{}; ::stat(path.c_str(), &status) == 0) {
    if (!S_ISREG(status.st_mode)) {
      return ledger_storage_error("a privacy ledger must be a regular file");
    }
    if (status.st_nlink > 1) {
      return ledger_storage_error(
          "the privacy ledger has another hard link, which would miss this change; use a symbolic "
          "link or a copy");
    }
  }
  if (!create_ledger_directory(path.parent_path())) {
    return ledger_system_error("cannot create the folder of the privacy ledger");
  }
  const auto lock = file_lock::take(path.string() + ".lock", {.waits = true, .creates_with = 0666});
  if (!lock) {
    return ledger_system_error(lock.error().what == lock_error::kind::no_file
                                   ? "cannot create the lock of the privacy ledger"
                                   : "cannot lock the privacy ledger");
  }
  auto ledger = read_ledger_at(path);
  if (ledger) ledger = change(*std::move(ledger));
  if (ledger && !replace_locked_file(path, optimizers::ledger_to_text(*ledger))) {
    ledger = ledger_system_error("cannot write the privacy ledger");
  }
  return ledger;
}

ledger_file::outcome naming_ledger(const std::filesystem::path& path, ledger_file::outcome result) {
  if (result) return result;
  return messages::failure{
      ledger_error{result.error().cause, path.string() + ": " + result.error().message}};
}

}  // namespace

ledger_file::outcome with_known_steps(privacy_ledger ledger, const privacy_ledger& known) {
  const auto lacking = optimizers::steps_beyond(known.entries, ledger.entries);
  if (known.entries.empty()) return ledger;
  if (!ledger.entries.empty() && ledger.unit != known.unit) {
    return messages::failure{ledger_error{ledger_error::kind::invalid,
                                          "another ledger of these data counts in the other unit"}};
  }
  ledger.unit = known.unit;
  ledger.entries = optimizers::composed_steps(std::move(ledger.entries), lacking);
  if (ledger.entries.size() > optimizers::ledger_entries_max) {
    return messages::failure{ledger_error{
        ledger_error::kind::invalid, "with another ledger of these data, it has too many entries"}};
  }
  return ledger;
}

ledger_file::outcome ledger_file::read() const {
  return naming_ledger(path_, read_ledger_at(path_));
}

ledger_file::outcome ledger_file::charge(const optimizers::ledger_charge& charge,
                                         const privacy_ledger& known) {
  const auto add = [&](privacy_ledger ledger) {
    auto all = with_known_steps(std::move(ledger), known);
    return all ? guard_.charge(*std::move(all), charge) : all;
  };
  return naming_ledger(path_, change_ledger_at(path_, add));
}

ledger_file::outcome ledger_file::take_over(const privacy_ledger& known) {
  const auto add = [&](privacy_ledger own) { return with_known_steps(std::move(own), known); };
  return naming_ledger(path_, change_ledger_at(path_, add));
}

ledger_file::outcome ledger_file::set_limit(
    const std::optional<optimizers::privacy_budget>& limit) {
  if (auto problem = limit ? optimizers::budget_problem(*limit) : ""; !problem.empty()) {
    return naming_ledger(
        path_, messages::failure{ledger_error{ledger_error::kind::invalid, std::move(problem)}});
  }
  const auto set = [&](privacy_ledger ledger) -> outcome {
    ledger.limit = limit;
    return ledger;
  };
  return naming_ledger(path_, change_ledger_at(path_, set));
}

ledger_file::outcome ledger_file::set_unit(optimizers::ledger_unit unit) {
  const auto set = [unit](privacy_ledger ledger) -> outcome {
    if (!ledger.entries.empty() && ledger.unit != unit) {
      return messages::failure{ledger_error{
          ledger_error::kind::invalid, "it has entries in the other unit; start another ledger"}};
    }
    ledger.unit = unit;
    return ledger;
  };
  return naming_ledger(path_, change_ledger_at(path_, set));
}

}  // namespace starling::actors
