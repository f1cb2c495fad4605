#include "messages/types/device_storage.hpp"

#include <numeric>
#include <stdexcept>

#include <doctest/doctest.h>

#include "messages/types/tensor.hpp"

using starling::messages::tensor;

namespace {

/// Holds 0, 1, 2, …
struct counted_storage final : starling::messages::device_storage {
  [[nodiscard]] const void* owner() const override { return this; }
  [[nodiscard]] std::uint64_t address() const override { return 256; }
  void download(std::span<float> to) const override {
    if (has_failed) throw std::runtime_error("the device has failed");
    ++downloads;
    std::iota(to.begin(), to.end(), 0.0F);
  }

  mutable int downloads = 0;
  bool has_failed = false;
};

}  // namespace

TEST_CASE("a tensor on a device is downloaded once, and only when it is read") {
  const auto storage = std::make_shared<counted_storage>();
  const auto whole = tensor::on_device(storage, 64, true);
  const auto part = whole.slice(16, 20);
  CHECK(part.all_finite());
  CHECK(part.same_storage(whole.slice(16, 20)));
  CHECK_FALSE(part.same_storage(whole.slice(32, 20)));
  CHECK(part.device().first == 16);
  CHECK_FALSE(whole.is_on_host());
  CHECK(storage->downloads == 0);

  CHECK(part.values()[1] == 17);
  CHECK(whole.digest() == tensor(whole.values()).digest());
  CHECK(whole.is_on_host());
  CHECK(storage->downloads == 1);
}

TEST_CASE("a changed tensor leaves its device, and an uploaded one needs no download") {
  const auto storage = std::make_shared<counted_storage>();
  const auto uploaded = tensor(3).with_device_copy(storage);
  auto changed = uploaded;
  changed.mutate()[0] = 7;
  CHECK(changed.device().storage == nullptr);
  CHECK(uploaded.device().storage == storage.get());
  CHECK(uploaded == tensor(3));
  CHECK(storage->downloads == 0);
}

TEST_CASE("a tensor on a device that has failed gives no values") {
  const auto storage = std::make_shared<counted_storage>();
  storage->has_failed = true;
  const auto lost = tensor::on_device(storage, 4, std::nullopt);
  CHECK_THROWS_AS(static_cast<void>(lost.values()), std::runtime_error);
  CHECK_THROWS_AS(static_cast<void>(lost.all_finite()), std::runtime_error);
}
