#include "deploy/modules/split/stage_files_driver.hpp"

#include <cinttypes>
#include <cstdio>

#include "actors/system/pending_file_driver.hpp"

namespace starling::deploy {
namespace {

namespace fs = std::filesystem;

class stage_folder final : public actors::stage_store {
 public:
  stage_folder(checkpoint_store store, fs::path own, fs::path resumed)
      : store_(std::move(store)), own_(std::move(own)), resumed_(std::move(resumed)) {}

  [[nodiscard]] std::vector<messages::stage_checkpoint> list(
      std::size_t pipeline, const std::string& name) const override {
    std::vector<messages::stage_checkpoint> all;
    for (const auto& root : {own_, resumed_}) {
      std::error_code missing;
      if (root.empty()) continue;
      for (const auto& folder :
           fs::directory_iterator(root / *place_of({pipeline}).begin(), missing)) {
        messages::stage_checkpoint one{};
        // NOLINTNEXTLINE(cert-err34-c): a wrong number names no file
        if (std::sscanf(folder.path().filename().c_str(), "round-%" SCNu64 "-%" SCNu64,
                        &one.round.value, &one.tag) == 2 &&
            exists(root / place_of({pipeline, one, name}), missing) &&
            std::ranges::count(all, one) == 0)
          all.push_back(one);
      }
    }
    return all;
  }

  void write(const entry& which, const content& exchange) override {
    if (own_.empty()) return;
    const auto path = own_ / place_of(which);
    create_directories(path.parent_path());
    actors::remove_abandoned_parts(path);
    const auto file = store_.at(path);
    auto saved = optimizers::state::streamed(file.state_files());
    exchange(saved);
    actors::checkpoint one{which.of.round, {saved.written()}};
    one.notes["entry"] = place_of(which).string();
    if (saved.rest()) one.state_rests[0] = saved.rest();
    if (const auto why = file.write(one); !why.empty()) throw std::runtime_error(why);
  }

  void read(const entry& which, const content& exchange) const override {
    const auto path =
        (!own_.empty() && exists(own_ / place_of(which)) ? own_ : resumed_) / place_of(which);
    auto one = store_.read(path);
    if (!one)
      throw std::runtime_error(
          one.error() + "; to go back to an earlier checkpoint, move this round's folder away");
    if (one->states.size() == 1 && one->note("entry") == place_of(which).string()) {
      optimizers::state saved(std::move(one->states[0]), one->rest_of(0));
      exchange(saved);
      if (!saved.broken()) return;
    }
    throw std::runtime_error(path.string() + ": it belongs to another model, block or round");
  }

  void remove(const entry& which) override {
    if (own_.empty()) return;
    std::error_code still_used;
    fs::remove(own_ / place_of(which), still_used);
    fs::remove(own_ / place_of(which).parent_path(), still_used);
  }

 private:
  static fs::path place_of(const entry& which) {
    using std::to_string;
    return "pipeline-" + to_string(which.pipeline) + "/round-" + to_string(which.of.round.value) +
           '-' + to_string(which.of.tag) + '/' + which.name;
  }

  checkpoint_store store_;
  fs::path own_, resumed_;
};

}  // namespace

std::shared_ptr<actors::stage_store> stage_files(checkpoint_store store, fs::path own,
                                                 fs::path resumed) {
  return std::make_shared<stage_folder>(std::move(store), std::move(own), std::move(resumed));
}

}  // namespace starling::deploy
