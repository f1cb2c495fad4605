#include "actors/core/task/member_figures.hpp"

#include <cmath>
#include <exception>
#include <tuple>

// Unless GCC inlines the `new` of msgpack's zones, it does not see that their `delete` matches.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wmismatched-new-delete"
#include <msgpack.hpp>
#pragma GCC diagnostic pop

namespace starling::actors {

namespace {

/// Held-out examples, how many were right, root mean square error, loss.
using told_figures = std::tuple<std::uint64_t, std::uint64_t, double, double>;

}  // namespace

counted_unit unit_of(const held_out_figures& own) {
  return own.members.at(0).examples > own.examples ? counted_unit::tokens : counted_unit::examples;
}

std::vector<std::uint8_t> to_msgpack(const held_out_figures::member& own, counted_unit unit) {
  msgpack::sbuffer bytes;
  const told_figures figures(own.examples, own.right, own.rmse, own.loss);
  if (unit == counted_unit::tokens) {
    msgpack::pack(bytes, std::tuple_cat(figures, std::tuple(true)));
  } else {
    msgpack::pack(bytes, figures);
  }
  return {bytes.data(), bytes.data() + bytes.size()};
}

std::optional<held_out_figures::member> member_from_msgpack(std::span<const std::uint8_t> told,
                                                            counted_unit unit) {
  const std::size_t size = std::tuple_size_v<told_figures> + (unit == counted_unit::tokens ? 1 : 0);
  try {
    const msgpack::unpack_limit limit(size, 0, 0, 0, 0, 1);
    const auto whole = msgpack::unpack(reinterpret_cast<const char*>(told.data()), told.size(),
                                       nullptr, nullptr, limit);
    if (whole->type != msgpack::type::ARRAY || whole->via.array.size != size) return std::nullopt;
    const auto [examples, right, rmse, loss] = whole.get().as<told_figures>();
    const bool can_be =
        right <= examples && std::isfinite(rmse) && rmse >= 0 && std::isfinite(loss);
    if (!can_be) return std::nullopt;
    return held_out_figures::member{{}, examples, right, rmse, loss};
  } catch (const std::exception&) {  // whatever it is, it is not this
    return std::nullopt;
  }
}

std::shared_ptr<const held_out_figures> with_hosts(
    const held_out_figures& own, const std::map<std::size_t, std::vector<std::uint8_t>>& told,
    const std::vector<host_options>& hosts) {
  auto all = std::make_shared<held_out_figures>(own);
  for (const auto& [host, content] : told) {
    auto one = member_from_msgpack(content, unit_of(own));
    if (!one) continue;
    one->name = hosts.at(host).name;
    all->members.push_back(*std::move(one));
  }
  return all;
}

}  // namespace starling::actors
