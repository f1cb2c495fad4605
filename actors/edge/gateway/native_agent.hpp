#pragma once

#include <memory>
#include <utility>

#include "actors/edge/agent/agent_device.hpp"
#include "transports/radio/byte_pipe.hpp"

namespace starling::actors {

/// The sources of the firmware, running in this process behind a pipe.
template <const messages::agent_profile& Profile>
class native_agent final : public transports::byte_pipe {
 public:
  /// `page` is one of its profile.
  explicit native_agent(const messages::agent_identity& page) : page_(page) { power(true); }

  void write(std::span<const std::byte> bytes) override {
    if (!device_) return;
    for (const auto b : bytes)
      device_->hear(b, page_.wired != 0, [this](std::byte said) { said_.push_back(said); });
  }
  std::vector<std::byte> read() override { return std::exchange(said_, {}); }
  void power(bool on) override {
    said_.clear();
    device_.reset();
    ++starts_.back();  // will do for entropy: nobody else hears this pipe
    if (on)
      device_.emplace(device::link_key_of(page_).value(), page_.signing_seed, starts_, memory_);
  }

 private:
  using device = agent_device<Profile, Profile.parameters_max>;
  messages::agent_identity page_;
  messages::agent_nonce starts_{};
  agent_memory<Profile.parameters_max> memory_{};
  std::optional<device> device_;
  std::vector<std::byte> said_;
};

inline std::unique_ptr<transports::byte_pipe> make_native_agent(
    const messages::agent_identity& page) {
  if (page.signs != 0) return std::make_unique<native_agent<messages::embedded_alloc>>(page);
  return std::make_unique<native_agent<messages::embedded_min>>(page);
}

}  // namespace starling::actors
