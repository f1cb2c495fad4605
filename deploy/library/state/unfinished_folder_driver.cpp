#include "deploy/library/state/unfinished_folder_driver.hpp"

#include <algorithm>
#include <cstddef>
#include <fstream>
#include <system_error>
#include <utility>

#include "actors/audit/manifest/manifest.hpp"
#include "actors/system/output_directory_driver.hpp"
#include "deploy/report/run_directory.hpp"

namespace starling::deploy {

namespace {

constexpr const char* claim_lock_file = "lock";
constexpr const char* claim_source_file = "source";

unfinished_folder::claimed claim_run_folder(const std::filesystem::path& run_folder,
                                            const std::string& source, bool is_new) {
  namespace fs = std::filesystem;
  if (auto why = actors::output_directory().claim(run_folder.string()); !why.empty())
    return messages::failure{std::move(why)};
  const auto inside = run_folder / unfinished_folder_name;
  std::error_code error;
  if (fs::create_directory(inside, error)) fs::permissions(inside, fs::perms::owner_all, error);
  auto lock = actors::file_lock::take(inside / claim_lock_file, {.creates_with = 0600});
  if (!lock && lock.error().what == actors::lock_error::kind::held)
    return messages::failure{"another run is writing to " + run_folder.string()};
  if (!lock && lock.error().what == actors::lock_error::kind::no_file) {
    fs::remove(inside, error);
    if (is_new) fs::remove(run_folder, error);
    return messages::failure{lock.error().text};
  }
  std::ofstream(inside / claim_source_file) << source;
  return std::make_shared<unfinished_folder>(
      run_folder, lock ? std::optional(*std::move(lock)) : std::nullopt, is_new);
}

}  // namespace

unfinished_folder::claimed unfinished_folder::claim(const std::filesystem::path& run_folder,
                                                    const std::string& source) {
  std::error_code missing;
  return claim_run_folder(run_folder, source, !exists(run_folder, missing));
}

unfinished_folder::claimed unfinished_folder::claim_new(const std::filesystem::path& runs,
                                                        const std::string& name,
                                                        const std::string& source) {
  if (auto why = actors::output_directory().claim(runs.string()); !why.empty())
    return messages::failure{std::move(why)};
  for (std::size_t number = 1;; ++number) {
    const auto folder = runs / (number == 1 ? name : name + '-' + std::to_string(number));
    std::error_code error;
    if (create_directory(folder, error)) return claim_run_folder(folder, source, true);
    if (error && error != std::errc::file_exists)
      return messages::failure{folder.string() + ": " + error.message()};
  }
}

std::vector<std::filesystem::path> unfinished_folder::of_source(const std::filesystem::path& runs,
                                                                const std::string& name,
                                                                const std::string& source) {
  std::vector<std::filesystem::path> found;
  std::error_code error;
  for (std::filesystem::directory_iterator one(runs, error), end; !error && one != end;
       one.increment(error)) {
    const auto own = one->path().filename().string();
    if (own != name && !own.starts_with(name + '-')) continue;
    const auto text = read_whole(one->path() / unfinished_folder_name / claim_source_file);
    if (text && *text == source) found.push_back(one->path());
  }
  std::ranges::sort(found, {}, [](const auto& one) { return std::pair(one.native().size(), one); });
  return found;
}

std::filesystem::path unfinished_folder::checkpoint_in(const std::filesystem::path& run_folder) {
  return run_folder / unfinished_folder_name / "checkpoint";
}

unfinished_folder::unfinished_folder(std::filesystem::path run_folder,
                                     std::optional<actors::file_lock> lock, bool is_new)
    : run_folder_(std::move(run_folder)), lock_(std::move(lock)), is_new_(is_new) {}

unfinished_folder::~unfinished_folder() {
  std::error_code error;
  // A start that was rejected has written nothing here, so no run is to return to this folder.
  if (is_new_ && !exists(run_folder_ / actors::audit_log_file, error)) saved_to_.clear();
  release(true);
  if (is_new_) std::filesystem::remove(run_folder_, error);  // only while it is empty
}

void unfinished_folder::release(bool can_continue) {
  namespace fs = std::filesystem;
  std::error_code error;
  if (is_released_ || (can_continue && (exists(checkpoint(), error) || exists(saved_to_, error))))
    return;
  is_released_ = true;
  const auto inside = run_folder_ / unfinished_folder_name;
  fs::remove(inside / claim_source_file, error);
  fs::remove(checkpoint(), error);
  // The checkpoints of other runs, which a restart has kept here, stay with their key and parts.
  std::vector<fs::path> companions;
  bool keeps_others = false;
  for (fs::directory_iterator one(inside, error), end; !error && one != end; one.increment(error)) {
    const auto name = one->path().filename().string();
    keeps_others |=
        name.starts_with("checkpoint.previous") || name.starts_with("checkpoint.round-");
    if (name.starts_with("checkpoint.")) companions.push_back(one->path());
  }
  if (keeps_others) companions.clear();
  for (const auto& one : companions) fs::remove_all(one, error);
  fs::remove(inside / claim_lock_file, error);
  fs::remove(inside, error);
}

}  // namespace starling::deploy
