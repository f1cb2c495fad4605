#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "actors/core/reports/member_report.hpp"
#include "actors/core/reports/run_result.hpp"
#include "aggregation/attacks/attack.hpp"
#include "messages/types/random.hpp"
#include "messages/vocabulary/contribution.hpp"
#include "messages/vocabulary/fields.hpp"

namespace starling::actors {

/// Writes values as bytes, or reads them back into the same variables: one listing does both.
///
/// A class takes part with a member `exchange(archive&)`, or lists its members in `saved_fields`,
/// or in `fields` if it is a message. Tensors that share storage are written once and share it
/// again. A vector that is not empty before it is read must keep its length: such vectors are
/// indexed by member.
///
/// Errors: after bytes that do not fit, `failed` is true and the values read are of no use. No
///         length is trusted beyond the bytes that are left.
class archive {
 public:
  /// To write.
  archive() = default;
  /// To read; `bytes` must outlive it. Node ids must be below `members`. `attack` is the one whose
  /// memory is restored where an attack was written.
  explicit archive(std::span<const std::byte> bytes,
                   std::size_t members = std::numeric_limits<std::size_t>::max(),
                   std::shared_ptr<const aggregation::attack> attack = nullptr)
      : reading_(true), unread_(bytes), members_(members), attack_(std::move(attack)) {}

  template <class... T>
  void operator()(T&&... values) {
    (one(values), ...);
  }

  [[nodiscard]] bool reading() const { return reading_; }
  /// What was read cannot be right.
  void reject() { failed_ = true; }
  [[nodiscard]] bool failed() const { return failed_; }
  /// Whether bytes are left to read: an optional last part follows.
  [[nodiscard]] bool has_more() const { return !unread_.empty(); }
  /// Whether all bytes were read, without a failure.
  [[nodiscard]] bool complete() const { return !failed_ && unread_.empty(); }
  [[nodiscard]] std::vector<std::byte> take() { return std::move(written_); }

 private:
  template <class T>
  static constexpr bool is_plain =
      std::has_unique_object_representations_v<T> || std::is_floating_point_v<T> ||
      std::is_same_v<T, messages::random_source> || std::is_same_v<T, counted_proposal> ||
      std::is_same_v<T, counted_node>;

  void raw(std::span<std::byte> part);
  /// Writes `count`, or reads one: at most the number of bytes left.
  std::size_t length(std::size_t count);
  /// Writes `yes`, or reads one.
  bool flag(bool yes);

  void one(bool& x) { x = flag(x); }
  void one(messages::node_id& x);
  void one(messages::refusal& x);
  void one(messages::tensor& x);
  void one(messages::shared_bytes& x);
  void one(messages::contribution& x);
  void one(messages::combination& x);
  void one(messages::judgement& x);
  void one(std::string& x);
  void one(std::vector<bool>& x);
  void one(std::vector<std::byte>& x);
  void one(std::shared_ptr<const aggregation::attack>& x);

  template <class T>
  void one(T& x) {
    if constexpr (requires { x.exchange(*this); }) {
      x.exchange(*this);
    } else if constexpr (requires { T::saved_fields(x); }) {
      (*this)(T::saved_fields(x));
    } else if constexpr (messages::has_fields<T>) {
      (*this)(T::fields(x));
    } else if constexpr (!std::is_empty_v<T>) {
      static_assert(is_plain<T> && !std::is_pointer_v<T>, "list its members in saved_fields");
      raw(std::as_writable_bytes(std::span(&x, 1)));
    }
  }
  template <class... T>
  void one(std::tuple<T...>& x) {
    std::apply([this](auto&... part) { (*this)(part...); }, x);
  }
  template <class A, class B>
  void one(std::pair<A, B>& x) {
    (*this)(x.first, x.second);
  }
  template <class T>
  void one(std::optional<T>& x) {
    if (!flag(x.has_value())) return x.reset();
    if (reading_) x.emplace(T{});
    one(*x);
  }
  /// What cannot be made without arguments must be there already.
  template <class T>
  void one(std::unique_ptr<T>& x) {
    const bool there = flag(x != nullptr);
    if constexpr (std::is_default_constructible_v<T>) {
      if (there && !x) x = std::make_unique<T>();
    }
    if (there != (x != nullptr)) return reject();
    if (x) one(*x);
  }
  template <class... T>
  void one(std::variant<T...>& x) {
    auto index = static_cast<std::uint8_t>(x.index());
    one(index);
    if (index >= sizeof...(T)) return reject();
    std::size_t i = 0;
    if (reading_) ((i++ == index ? static_cast<void>(x.template emplace<T>()) : void()), ...);
    std::visit([this](auto& held) { (*this)(held); }, x);
  }
  template <class T>
  void one(std::vector<T>& x) {
    sequence(x);
  }
  template <class T>
  void one(std::deque<T>& x) {
    sequence(x);
  }
  template <class Sequence>
  void sequence(Sequence& x) {
    const auto count = length(x.size());
    if (!x.empty() && x.size() != count) return reject();
    for (std::size_t i = 0; i < count && !failed_; ++i) {
      if (i == x.size()) x.emplace_back();
      one(x[i]);
    }
  }
  template <class Key, class T>
  void one(std::map<Key, T>& x) {
    const auto count = length(x.size());
    if (!reading_) {
      for (auto& entry : x) (*this)(Key(entry.first), entry.second);
      return;
    }
    x.clear();
    for (std::size_t i = 0; i < count && !failed_; ++i) {
      Key key{};
      one(key);
      one(x[key]);
    }
  }

  bool reading_ = false;
  bool failed_ = false;
  std::vector<std::byte> written_;
  std::span<const std::byte> unread_;
  std::size_t members_ = std::numeric_limits<std::size_t>::max();
  std::shared_ptr<const aggregation::attack> attack_;
  std::vector<messages::tensor> tensors_;  ///< Those met so far; held, so no address is reused.
  /// By first byte and size, as a view may begin where its storage does; writing only.
  std::map<std::pair<const std::byte*, std::size_t>, std::uint64_t> tensor_numbers_;
};

}  // namespace starling::actors
