#include "actors/privacy/ledger_store_driver.hpp"

#include <fstream>
#include <system_error>
#include <variant>

#include "actors/privacy/ledger/ledger_file_driver.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "optimizers/core/data/load.hpp"
#include "optimizers/core/data/whole_file.hpp"

namespace starling::actors {

namespace {

class file_ledger_store : public ledger_store {
 public:
  explicit file_ledger_store(const std::filesystem::path& path) : file_(path) {}

  [[nodiscard]] outcome read() const override { return file_.read(); }
  outcome charge(const optimizers::ledger_charge& charge) override { return file_.charge(charge); }
  [[nodiscard]] std::string location() const override { return file_.path().string(); }
  [[nodiscard]] bool is_unfinished(const std::string& run) const override {
    std::error_code unknown;
    return std::filesystem::exists(mark_of(run), unknown);
  }
  void set_unfinished(const std::string& run, bool unfinished) override {
    std::error_code ignored;
    if (unfinished) {
      std::ofstream(mark_of(run), std::ios::app).close();
    } else {
      std::filesystem::remove(mark_of(run), ignored);
    }
  }
  [[nodiscard]] std::string note(const std::string& name) const override {
    constexpr std::size_t bytes_max = 4 << 20;
    auto text = optimizers::read_part(notes_folder() / name, 0, bytes_max);
    return text ? *std::move(text) : std::string();
  }
  bool keep_note(const std::string& name, const std::string& text) override {
    std::error_code reported_below;
    std::filesystem::create_directories(notes_folder(), reported_below);
    return pending_file(notes_folder() / name).replace_with(text).empty();
  }

 private:
  [[nodiscard]] std::filesystem::path notes_folder() const { return location() + ".signed"; }
  [[nodiscard]] std::string mark_of(const std::string& run) const {
    return location() + ".unfinished-" + run;
  }

  ledger_file file_;
};

class shared_ledger_store final : public file_ledger_store {
 public:
  explicit shared_ledger_store(const std::filesystem::path& path)
      : file_ledger_store(path), of_data_(path) {}

  [[nodiscard]] outcome read() const override { return of_data_.read(); }
  outcome charge(const optimizers::ledger_charge& charge) override {
    return of_data_.charge(charge);
  }

 private:
  shared_ledger of_data_;
};

/// The data's ledger decides on each charge under its lock, and the own one then takes over the
/// result. Taking over is idempotent, so processes that share both count no step twice.
class mirrored_ledger_store final : public file_ledger_store {
 public:
  mirrored_ledger_store(const std::filesystem::path& own, shared_ledger of_data)
      : file_ledger_store(own), own_(own), of_data_(std::move(of_data)) {}

  [[nodiscard]] outcome read() const override {
    auto own = own_.read();
    if (!own) return own;
    auto of_data = of_data_.read();
    if (!of_data) return of_data;
    if (of_data->limit && (!own->limit || of_data->limit->epsilon < own->limit->epsilon))
      own->limit = of_data->limit;
    // The caller rejects an own ledger of the other unit, and names it.
    auto both = with_known_steps(*own, *of_data);
    return both || own->unit == of_data->unit ? both : own;
  }

  outcome charge(const optimizers::ledger_charge& charge) override {
    auto known = read();
    if (!known) return known;
    auto charged = guard_.charge(*known, charge);
    if (!charged) {
      return messages::failure{optimizers::ledger_error{
          charged.error().cause, location() + ": " + charged.error().message}};
    }
    auto limited = charge;
    limited.budget = known->limit.value_or(charge.budget);
    auto shared = of_data_.charge(limited, *known);
    if (shared) return own_.take_over(*shared);
    // The data's ledger catches up once it can be written again.
    const bool is_unwritable = shared.error().cause == optimizers::ledger_error::kind::storage;
    return is_unwritable ? own_.charge(limited, *known) : shared;
  }

 private:
  ledger_file own_;
  shared_ledger of_data_;
  optimizers::ledger_guard guard_;
};

/// The last part of the data's path; "data" where the program or a client brings them.
std::string data_file_name(const swarm_options& options, std::filesystem::path path) {
  if (const auto* arrays = std::get_if<dataset::npy>(&options.data); arrays && path.empty()) {
    path = arrays->inputs;
  }
  if (const auto* named = optimizers::path_of(options.data); named && path.empty()) path = *named;
  if (!path.has_filename()) path = path.parent_path();
  return path.has_filename() ? path.filename().string() : "data";
}

}  // namespace

ledger_store::outcome memory_ledger::charge(const optimizers::ledger_charge& charge) {
  auto charged = guard_.charge(ledger_, charge);
  if (charged) ledger_ = *charged;
  return charged;
}

void memory_ledger::set_unfinished(const std::string& run, bool unfinished) {
  if (unfinished) {
    unfinished_.insert(run);
  } else {
    unfinished_.erase(run);
  }
}

std::shared_ptr<ledger_store> open_ledger_store(const std::filesystem::path& path) {
  if (path.empty()) return std::make_shared<memory_ledger>();
  return std::make_shared<file_ledger_store>(path);
}

std::shared_ptr<ledger_store> open_shared_store(const std::filesystem::path& path) {
  return std::make_shared<shared_ledger_store>(path);
}

std::shared_ptr<ledger_store> open_mirrored_store(const std::filesystem::path& own,
                                                  shared_ledger of_data) {
  return std::make_shared<mirrored_ledger_store>(own, std::move(of_data));
}

std::filesystem::path ledger_path(const swarm_options& options,
                                  const std::filesystem::path& host_key,
                                  const std::filesystem::path& host_data) {
  const auto& privacy = options.privacy;
  if (!privacy.ledger.empty() || privacy.danger_seeded_noise) return privacy.ledger;
  if (!host_key.empty()) {
    auto path = host_key;
    return path.replace_extension('.' + data_file_name(options, host_data) + ".ledger");
  }
  if (options.checkpoint.every == 0 || options.checkpoint.path.empty()) return {};
  return options.checkpoint.path.string() + ".ledger";
}

}  // namespace starling::actors
