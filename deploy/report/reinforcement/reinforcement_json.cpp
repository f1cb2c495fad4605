#include "deploy/report/reinforcement/reinforcement_json.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <string_view>

#include "optimizers/core/metrics/fleet_replay.hpp"

namespace starling::deploy {

namespace {

using optimizers::fleet_replay;
using optimizers::recorded_trip;

constexpr std::array<std::string_view, 4> trip_outcomes{"under_way", "arrived", "collided",
                                                        "timed_out"};

nlohmann::json trips_json(const std::vector<recorded_trip>& trips) {
  const auto to_centimetre = [](double metres) { return std::round(100 * metres) / 100; };
  auto all = nlohmann::json::array();
  for (const auto& trip : trips) {
    auto points = nlohmann::json::array();
    for (const auto& at : trip.path) points.push_back({to_centimetre(at.x), to_centimetre(at.y)});
    all.push_back({{"first_step", trip.first_step},
                   {"outcome", trip_outcomes[static_cast<std::size_t>(trip.outcome)]},
                   {"path", std::move(points)}});
  }
  return all;
}

double number_between(const nlohmann::json& stored, double minimum, double maximum) {
  const auto number = stored.get<double>();
  if (number < minimum || number > maximum) throw std::out_of_range("a number of the replay");
  return number;
}

std::vector<recorded_trip> read_trips(const nlohmann::json& stored, double arena) {
  constexpr std::size_t trips_max = 20'000;
  if (stored.size() > trips_max) throw std::out_of_range("the number of trips");
  std::vector<recorded_trip> trips;
  for (const auto& one : stored) {
    recorded_trip& trip = trips.emplace_back();
    trip.first_step =
        static_cast<std::size_t>(number_between(one.at("first_step"), 0, fleet_replay::steps));
    for (const auto& at : one.at("path")) {
      trip.path.push_back(
          {number_between(at.at(0), -1, arena + 1), number_between(at.at(1), -1, arena + 1)});
    }
    const auto* ending = std::ranges::find(trip_outcomes, one.at("outcome").get<std::string>());
    if (ending == trip_outcomes.end() || trip.path.size() < 2 ||
        trip.first_step + trip.path.size() > fleet_replay::steps + 1) {
      throw std::out_of_range("a trip");
    }
    trip.outcome = static_cast<optimizers::robot::trip_state>(ending - trip_outcomes.begin());
  }
  return trips;
}

}  // namespace

std::string reinforcement_member(const run_result& result) {
  if (!result.reinforcement) return "";
  auto member = nlohmann::json::object();
  if (const auto& replay = result.replay) {
    member["replay"] = {{"arena", replay->arena},
                        {"before", trips_json(replay->before)},
                        {"after", trips_json(replay->after)}};
  }
  return ",\n  \"reinforcement\": " + member.dump();
}

std::optional<std::string> read_reinforcement(const nlohmann::json& root, run_result& into) {
  const auto member = root.find("reinforcement");
  if (member == root.end()) return std::nullopt;
  into.reinforcement = true;
  for (auto& round : into.per_round) round.reinforcement = true;
  if (!member->contains("replay")) return std::nullopt;
  try {
    const auto& stored = member->at("replay");
    const double arena = number_between(stored.at("arena"), 1, 1000);
    auto before = read_trips(stored.at("before"), arena);
    auto after = read_trips(stored.at("after"), arena);
    into.replay = std::make_shared<const fleet_replay>(
        fleet_replay{arena, std::move(before), std::move(after)});
  } catch (const std::exception&) {
    return "reinforcement.replay must have the size of the arena, and the trips within it before "
           "and after training";
  }
  return std::nullopt;
}

}  // namespace starling::deploy
