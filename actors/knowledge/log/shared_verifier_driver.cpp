#include "actors/knowledge/log/shared_verifier_driver.hpp"

#include <map>
#include <mutex>

namespace starling::knowledge {

namespace {

class caching_batch_verifier : public batch_verifier {
 public:
  messages::result<shared_batch, error> verify(std::span<const std::byte> bytes,
                                               const batch_hash& hash) override {
    const std::scoped_lock lock(mutex_);
    if (const auto known = verified_.find(hash); known != verified_.end()) {
      if (shared_batch held = known->second.lock()) return held;
    }
    auto verified = batch_verifier::verify(bytes, hash);
    if (!verified) return verified;
    verified_[hash] = *verified;
    if (verified_.size() >= sweep_size_) {
      std::erase_if(verified_, [](const auto& one) { return one.second.expired(); });
      sweep_size_ = 2 * verified_.size() + 1024;
    }
    return verified;
  }

 private:
  std::mutex mutex_;
  std::map<batch_hash, std::weak_ptr<const batch>> verified_;
  std::size_t sweep_size_ = 1024;
};

}  // namespace

std::shared_ptr<batch_verifier> shared_verifier() {
  static const auto verifier = std::make_shared<caching_batch_verifier>();
  return verifier;
}

}  // namespace starling::knowledge
