#include "actors/split/spilled_parameters_driver.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cmath>
#include <cstdlib>
#include <cstring>
#include <limits>
#include <stdexcept>
#include <string>

#include "messages/assertion.hpp"

namespace starling::actors {

namespace {

/// Not /tmp, which is often held in memory.
std::string spill_folder() {
  const char* given = std::getenv("TMPDIR");
  return given != nullptr && *given != '\0' ? given : "/var/tmp";
}

descriptor nameless_file() {
  auto path = spill_folder() + "/starling-stage-XXXXXX";
  descriptor file(::mkostemp(path.data(), O_CLOEXEC));
  if (file.open()) ::unlink(path.c_str());
  return file;
}

[[noreturn]] void throw_spill_failure() {
  throw std::runtime_error("a stage cannot keep its parameters in " + spill_folder() + ": " +
                           std::strerror(errno) + "; name another folder in TMPDIR");
}

/// Calls `pread` or `pwrite` until all bytes have passed.
void transfer_all(auto call, const descriptor& file, auto bytes, std::size_t offset) {
  for (std::size_t done = 0; done < bytes.size();) {
    const auto count = call(file.number(), bytes.data() + done, bytes.size() - done,
                            static_cast<off_t>(offset + done));
    if (count <= 0 && (count == 0 || errno != EINTR)) throw_spill_failure();
    if (count > 0) done += static_cast<std::size_t>(count);
  }
}

long number_of_handle(const messages::tensor& handle) {
  STARLING_ASSERT(handle.size() == 1, "a stage has got parameters instead of their handle");
  return std::lround(handle.values()[0]);
}

}  // namespace

std::unique_ptr<spilled_parameters> spilled_parameters::open() {
  return nameless_file().open() ? std::make_unique<spilled_parameters>() : nullptr;
}

messages::tensor spilled_parameters::add(
    std::size_t count, const std::function<messages::tensor(std::size_t)>& piece) {
  auto file = nameless_file();
  if (!file.open()) throw_spill_failure();
  messages::tensor handle(1);
  for (std::size_t i = 0, offset = 0; i < count; ++i) {
    const auto values = piece(i);
    if (!values.all_finite()) {
      handle.mutate()[0] = std::numeric_limits<float>::quiet_NaN();
      return handle;
    }
    transfer_all(::pwrite, file, values.bytes(), offset);
    offset += values.bytes().size();
  }
  constexpr long numbers = 1L << 16U;  // so few that a mean cannot round one into another
  const std::scoped_lock lock(mutex_);
  do {
    newest_ = newest_ % numbers + 1;
  } while (versions_.contains(newest_));
  versions_[newest_].file = std::move(file);
  drop_unused();
  handle.mutate()[0] = static_cast<float>(newest_);
  return handle;
}

void spilled_parameters::read(const messages::tensor& handle, std::size_t first,
                              std::span<float> into) const {
  const std::scoped_lock lock(mutex_);
  const auto found = versions_.find(number_of_handle(handle));
  STARLING_ASSERT(found != versions_.end(), "a stage is asked for parameters that it has dropped");
  transfer_all(::pread, found->second.file, std::as_writable_bytes(into), first * sizeof(float));
}

void spilled_parameters::begin_pass(const messages::tensor& handle, messages::round_number round,
                                    bool evaluates) {
  const std::scoped_lock lock(mutex_);
  in_use_ = number_of_handle(handle);
  if (evaluates) versions_.at(in_use_).evaluated_in = round.value;
  drop_unused();
}

void spilled_parameters::forget_before(messages::round_number round) {
  const std::scoped_lock lock(mutex_);
  first_round_ = std::max<std::uint64_t>(1, round.value);
  drop_unused();
}

std::size_t spilled_parameters::versions() const {
  const std::scoped_lock lock(mutex_);
  return versions_.size();
}

void spilled_parameters::drop_unused() {
  std::erase_if(versions_, [this](const auto& one) {
    return one.first != newest_ && one.first != in_use_ && one.second.evaluated_in < first_round_;
  });
}

}  // namespace starling::actors
