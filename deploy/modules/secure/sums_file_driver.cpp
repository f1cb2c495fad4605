#include <fcntl.h>
#include <sys/stat.h>

#include "actors/audit/manifest/directory_driver.hpp"
#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/identity/run_identity.hpp"
#include "actors/exchange/buckets/bucket_keys.hpp"
#include "actors/system/descriptor_driver.hpp"
#include "actors/system/durable_write_driver.hpp"
#include "deploy/library/run_wishes.hpp"
#include "deploy/library/service/registry.hpp"

namespace starling::deploy {

namespace {

/// Keeps the members of each secure sum across restarts, until the run has succeeded.
class sums_file final : public run_service {
 public:
  /// The file is named after the settings, not the run id, which another host can change.
  explicit sums_file(run_state& state) {
    constexpr std::size_t sums_bytes_max = std::size_t{256} << 20U;
    const auto& terms = *state.ready.run.agreement;
    const auto suffix = [](const std::string& settings) {
      return '.' + actors::run_id_of(settings, "").substr(0, 8) + ".sums";
    };
    for (const std::string& beside :
         {state.wishes.host.value_or(host_flags{}).key, state.options.checkpoint.path.string()}) {
      if (beside.empty()) continue;
      // The run may have begun when `hosts.continue_with: quorum` was the default.
      std::filesystem::path path = beside + suffix(terms.quorum_settings);
      if (std::error_code missing; !exists(path, missing)) path = beside + suffix(terms.settings);
      const auto file = std::make_shared<actors::descriptor>(
          ::open(path.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, S_IRUSR | S_IWUSR));
      if (!file->open() || !actors::flush_directory(path.parent_path())) continue;
      const auto earlier = actors::read_bounded(path, sums_bytes_max);
      if (!earlier)
        throw invalid_swarm("secure_aggregation.enabled", path.string() + ": " + earlier.error());
      state.ready.run.secure_keys->keep_survivors_in(std::make_shared<actors::survivor_log>(
          *earlier,
          [file](const std::string& line) { return actors::append_lines(file->number(), line); }));
      path_ = path;
      return;
    }
    state.ready.run.warn(
        run_cause::write_failed,
        "after a restart, this host could repeat a secure round with other members: make the "
        "folder "
        "of its key or of checkpoint.path writable");
  }

  void finish(run_result& result) override {
    std::error_code ignored;
    if (result.succeeded() && !path_.empty()) std::filesystem::remove(path_, ignored);
  }

 private:
  std::filesystem::path path_;
};

}  // namespace

void register_secure(registry& into) {
  into.keep_secure_sums = make_service<sums_file>;
}

}  // namespace starling::deploy
