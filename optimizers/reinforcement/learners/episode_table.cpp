#include "optimizers/reinforcement/learners/episode_table.hpp"

#include <cmath>
#include <optional>
#include <set>

namespace starling::optimizers {

namespace {

enum episode_column : std::size_t { episode_at, action_at, reward_at, observation_at };

std::vector<column_request> episode_columns(const environment_spec& spaces) {
  std::vector<column_request> columns{{"episode"}, {"action"}, {"reward"}};
  if (spaces.discrete_states) {
    columns.push_back({"state"});
    return columns;
  }
  const auto& names = spaces.observation_names;
  for (std::size_t i = 0; i < spaces.observations; ++i) {
    columns.push_back({names.empty() ? "observation_" + std::to_string(i) : names[i]});
  }
  return columns;
}

/// What the column accepts, if it does not accept this cell.
std::optional<std::string> expected_instead(double cell, std::size_t column,
                                            const environment_spec& spaces) {
  std::size_t bound = 0;
  if (column == action_at) bound = spaces.actions;
  if (column == observation_at && spaces.discrete_states) bound = spaces.observations;
  if (bound == 0) {
    if (std::isfinite(static_cast<float>(cell))) return std::nullopt;
    return "a finite number";
  }
  if (cell >= 0 && cell < static_cast<double>(bound) && cell == std::floor(cell))
    return std::nullopt;
  return "an integer from 0 to " + std::to_string(bound - 1);
}

}  // namespace

messages::result<std::vector<trajectory>, std::string> read_episodes(
    const column_table& table, const std::string& file, const environment_spec& spaces) {
  const auto requests = episode_columns(spaces);
  const auto values = table.read(requests);
  if (!values) return messages::failure{to_string(values.error())};
  const std::size_t rows_max = elements_max / spaces.observations;
  if (values->rows == 0 || values->rows > rows_max) {
    return messages::failure{file + ": it has " + std::to_string(values->rows) +
                             " steps (accepted: 1 to " + std::to_string(rows_max) + ')'};
  }
  const auto& cells = values->columns;
  std::vector<trajectory> episodes;
  std::set<double> begun;
  for (std::size_t row = 0; row < values->rows; ++row) {
    const auto reject = [&](const std::string& why) {
      std::string text = file;
      text.append(", data row ").append(std::to_string(row + 1)).append(": ").append(why);
      return messages::failure{std::move(text)};
    };
    for (std::size_t column = 0; column < cells.size(); ++column) {
      if (const auto expected = expected_instead(cells[column][row], column, spaces)) {
        return reject("'" + requests[column].name + "' must be " + *expected);
      }
    }
    if (row == 0 || cells[episode_at][row] != cells[episode_at][row - 1]) {
      if (!begun.insert(cells[episode_at][row]).second)
        return reject("the rows of an episode must be consecutive");
      episodes.emplace_back();
    }
    trajectory& episode = episodes.back();
    if (spaces.discrete_states) {
      episode.add_observation(
          one_hot(static_cast<std::size_t>(cells[observation_at][row]), spaces.observations));
    } else {
      for (std::size_t column = observation_at; column < cells.size(); ++column) {
        episode.observations.push_back(static_cast<float>(cells[column][row]));
      }
    }
    episode.add_action(static_cast<std::size_t>(cells[action_at][row]), cells[reward_at][row]);
  }
  return episodes;
}

}  // namespace starling::optimizers
