#pragma once

// Operators for time, events and order. Each fires once per iteration of its loops, at the place of
// its inputs. Times are at most a day. Results have the highest grade of the inputs; those of
// `clock`, `event`, `first_of` and `peer_lookup` are at least opaque at a site.

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

#include "optimizers/programs/recorder/graph.hpp"

namespace starling::programs::control {

using line = source_line;
using std::chrono::milliseconds;

/// A trigger that fires at once.
value start(graph& g, const std::string& place = centre, line at = line::here());
/// Ends the run at all peers, with the outputs so far, if the boolean at the centre is true.
value stop(const value& condition, line at = line::here());
/// Waits for a value from `part::post`.
value event(graph& g, const std::string& name, const tensor_type& type,
            const std::string& place = centre, line at = line::here());

/// A trigger for a loop: iteration i fires no earlier than i periods after the first.
value every(graph& g, milliseconds period, const std::string& place = centre,
            line at = line::here());
/// `x`, delayed.
value after(const value& x, milliseconds delay, line at = line::here());
/// `x`. The run fails if it is not there this long after its iteration has begun.
value deadline(const value& x, milliseconds time, line at = line::here());
/// `x`, delayed so that at most `count` (up to 1,024) pass in any `period`.
value limit(const value& x, std::int64_t count, milliseconds period, line at = line::here());
/// The seconds since the start of the run, as float64, when `trigger` is there.
value clock(const value& trigger, line at = line::here());

enum class distribution : bool { uniform, normal };
/// float64, uniform in [0, 1) or standard normal, and different at each site. They follow from the
/// run's seed, which all peers know, so they hide nothing.
value random(graph& g, const sizes& shape, distribution kind = distribution::uniform,
             const std::string& place = centre, line at = line::here());

/// `x`, once `trigger`, of any type, is there too.
value gate(const value& x, const value& trigger, line at = line::here());
/// The first of these values of one type to be there, and its position. Nodes that only the others
/// need and that have not run are cancelled.
std::pair<value, value> first_of(const values& candidates, line at = line::here());
/// The `x` of `length` (up to 1,024) iterations ago; `initial` until there is one.
value queue(const value& x, const value& initial, std::int64_t length, line at = line::here());
/// The `x` of the latest iteration in which the boolean `take` was true, or else of the first.
value hold(const value& x, const value& take, line at = line::here());

/// The numbers of values of fixed sizes and one element type, in one vector.
value bundle(const values& parts, line at = line::here());
values unbundle(const value& bundled, const std::vector<tensor_type>& types,
                line at = line::here());
/// `x`, and an int64 that counts this node's iterations from 0, across all loops around it.
std::pair<value, value> tag(const value& x, line at = line::here());

/// Gives `x` to the application at its place, in `part_effects::emitted`. Returns a trigger.
value emit(const std::string& name, const value& x, line at = line::here());
/// Adds 1 to an entry of `part::counts` when `trigger` is there. Returns how often this node has.
value count(const std::string& name, const value& trigger, line at = line::here());

/// Stores a site's position under a key, in the peer's table of at most 4,096 entries. Both are
/// public int64 scalars. Returns a trigger, with which `gate` orders a lookup after it.
value peer_insert(const value& key, const value& site, line at = line::here());
/// The position that is stored under the key, or -1.
value peer_lookup(const value& key, line at = line::here());

/// `x`, once fewer than `permits` (up to 1,024) of this name are held at its peer. It takes one.
value acquire(const std::string& name, const value& x, std::int64_t permits = 1,
              line at = line::here());
/// `x`. It returns a permit; the run fails if none is held.
value release(const std::string& name, const value& x, line at = line::here());
/// `x`, once the protocol `membership` at its peer holds the site to be alive. `site` is a public
/// int64.
value when_alive(const value& x, const value& site, line at = line::here());
/// `x`. If the public boolean `failed` is true, it waits `first`, doubled for each failure of this
/// site in a row, and at most `longest`.
value back_off(const value& x, const value& site, const value& failed, milliseconds first,
               milliseconds longest, line at = line::here());

}  // namespace starling::programs::control
