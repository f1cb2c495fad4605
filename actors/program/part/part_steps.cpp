// Runs the steps of a part whose inputs are ready.

#include <algorithm>
#include <sstream>
#include <utility>

#include "actors/program/part/part_state.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/programs/graph/setting_note.hpp"

namespace starling::programs {

namespace {

/// What running a node costs besides its arithmetic, so that a program of many small nodes also
/// meets the limit on work.
constexpr double node_overhead_operations = 1'000;

/// The labels of a cell if the program has some for its sum, or else its position.
std::string cell_name(const part_state& state, const std::string& sum, const std::string& exit,
                      std::size_t cell) {
  const auto note = state.notes.find(labels_note_prefix + exit);
  std::istringstream lines(note == state.notes.end() ? "" : note->second);
  std::vector<std::string> labels;
  for (std::string line; std::getline(lines, line);) labels.push_back(messages::printable(line));
  const auto& shape =
      std::ranges::find(state.plan.entries, sum, &part_plan::value_entry::name)->type->shape;
  const auto size = std::ssize(labels);
  if (shape == sizes{size}) return ": " + labels[cell];
  if (shape == sizes{size, size})
    return ": " + labels[cell / labels.size()] + " with " + labels[cell % labels.size()];
  return shape.empty() ? "" : ": at position " + std::to_string(cell);
}

}  // namespace

void part_state::spend(double more_operations) {
  operations += more_operations;
  if (operations <= policy.operations_max) return;
  throw part_stopped(part_failure::reason::limit,
                     "the program needs more work than the policy allows");
}

const part_state::shared_tensor& part_state::read(std::size_t position) const {
  if (held[position]) return held[position];
  throw std::runtime_error("the value " + plan.entries[position].name + " is not there");
}

void part_state::store(std::size_t position, shared_tensor result) {
  if (unread[position] > 0) held[position] = std::move(result);
}

void part_state::store_checked(std::size_t position, tensor result) {
  const auto& type = *plan.entries[position].type;
  if (!conforms(result, type, sites())) {
    throw std::runtime_error("it gave " + to_string(tensor_type{result.element(), result.shape}) +
                             " where the program declares " + to_string(type));
  }
  if (type.has_rows() && result.shape[0] > rows) {
    rows = result.shape[0];
    if (const auto excess = excess_cost()) {
      throw part_stopped(part_failure::reason::limit, *excess,
                         "the program needs more memory or work than the policy allows");
    }
  }
  store(position, std::make_shared<const tensor>(std::move(result)));
}

void part_state::store_results(const part_plan::step& step, std::vector<tensor> results) {
  if (results.size() != step.outputs.size()) {
    throw std::runtime_error("it gave " + std::to_string(results.size()) +
                             " results where the program declares " +
                             std::to_string(step.outputs.size()));
  }
  for (std::size_t i = 0; i < results.size(); ++i) {
    store_checked(step.outputs[i], std::move(results[i]));
  }
}

void part_state::open_block(std::size_t block) {
  for (const auto position : plan.blocks[block].steps) steps[position].done = false;
  for (const auto position : plan.blocks[block].owned) {
    unread[position] = plan.entries[position].readers;
  }
}

std::vector<part_state::shared_tensor> part_state::close_block(std::size_t block) {
  std::vector<shared_tensor> results;
  for (const auto position : plan.blocks[block].outputs) results.push_back(read(position));
  for (const auto position : plan.blocks[block].owned) held[position].reset();
  return results;
}

bool part_state::advance(std::size_t block) {
  const auto& own = plan.blocks[block].steps;
  while (!more) {
    const auto before = progress;
    spend(10 * static_cast<double>(own.size()));
    // Nothing is sent while anything else can run, so that a breach comes before its round leaves.
    for (const bool sends : {false, true}) {
      if (progress != before) break;
      for (const auto position : own) {
        if (sends == (plan.steps[position].kind == part_plan::action::transmit)) try_step(position);
      }
    }
    if (std::ranges::all_of(own, [this](auto position) { return steps[position].done; }))
      return true;
    if (progress == before) break;
  }
  return false;
}

void part_state::try_step(std::size_t position) {
  using action = part_plan::action;
  const auto& step = plan.steps[position];
  auto& state = steps[position];
  const auto is_done = [this](std::size_t other) { return steps[other].done; };
  if (more || state.done || !std::ranges::all_of(step.after, is_done)) return;
  // Its readers have all run without it, as `first_of` does.
  const bool is_cancelled =
      step.bodies.empty() &&
      std::ranges::any_of(step.outputs, [this](auto x) { return plan.entries[x].readers > 0; }) &&
      std::ranges::all_of(step.outputs, [this](auto x) { return unread[x] == 0; });
  const bool is_ready = (state.control && state.control->is_eager()) ||
                        std::ranges::all_of(step.needs, [this](auto x) { return !!held[x]; });
  if (!is_cancelled && (!is_ready || (stop_received && step.kind == action::transmit))) return;
  const auto cost = step.bodies.empty() ? step.nodes : 0;
  if (cost > nodes_left) {
    more = true;
    return;
  }
  try {
    if (!is_cancelled && !run_step(step, state)) return;
  } catch (const part_stopped&) {
    throw;
  } catch (const deadline_missed& missed) {
    throw part_stopped(part_failure::reason::deadline, missed.what());
  } catch (const std::exception& error) {
    const auto where = step.kind == action::stage ? "a computation" : describe(*step.source);
    throw part_stopped(part_failure::reason::computation,
                       where + " has failed: " + messages::printable(error.what()),
                       where + " has failed");
  }
  nodes_left -= cost;
  if (is_cancelled && state.control) state.control->cancel();
  if (step.kind == action::transmit || step.kind == action::receive) end_exchange(state);
  state.done = true;
  ++progress;
  for (const auto need : step.needs) {
    if (--unread[need] == 0) held[need].reset();
  }
  spend(node_overhead_operations * static_cast<double>(step.nodes));
}

bool part_state::run_step(const part_plan::step& step, step_state& state) {
  using action = part_plan::action;
  switch (step.kind) {
    case action::loop:
      return run_loop(step, state);
    case action::branch:
      return run_branch(step, state);
    case action::receive:
      return run_receive(step, state);
    case action::call:
      return run_call(step);
    case action::control:
      return run_control(step, state);
    case action::stage:
      run_stage(step);
      break;
    case action::transmit:
      transmit(step, state);
      break;
    case action::output:
      outputs[text_of(*step.source, "name")] = *read(step.inputs[0]);
      break;
  }
  return true;
}

void part_state::run_stage(const part_plan::step& step) {
  std::map<std::string, const tensor*> inputs;
  for (const auto position : step.inputs) {
    inputs[plan.entries[position].name] = read(position).get();
  }
  auto computed = step.stage->run(inputs, total_cell > 0);
  for (const auto& [sum, counts] : computed.cell_counts) {
    if (!guarded_sums.contains(sum)) continue;
    auto& unchecked = unchecked_cells[sum];
    unchecked.insert(unchecked.end(), counts.begin(), counts.end());
  }
  for (const auto& [sum, count] : computed.small_cells) {
    const auto exit = guarded_sums.find(sum);
    if (exit == guarded_sums.end() || total_cell > 0) continue;
    auto text = '"' + messages::printable(exit->second);
    text += "\" depends on a sum with a cell of fewer than ";
    text += std::to_string(policy.smallest_cell);
    text += " rows, the smallest that the site's policy allows";
    const auto local = text + " (one has " + std::to_string(count) + ')' +
                       cell_name(*this, sum, exit->second, computed.small_cell_positions.at(sum));
    const auto has_sum = [&small = sum](const disclosed_value& sent) {
      return sent.origin.sums.contains(small);
    };
    if (!withdraw(has_sum, local))
      throw part_stopped(part_failure::reason::policy, local + policy.cell_rule_hint(), text, true);
  }
  for (const auto position : step.outputs) {
    store_checked(position, std::move(computed.values.at(plan.entries[position].name)));
  }
}

bool part_state::run_loop(const part_plan::step& step, step_state& state) {
  const auto block = step.bodies[0];
  const auto& inputs = plan.blocks[block].inputs;
  const auto bound = static_cast<std::uint64_t>(read(step.inputs[0])->wholes.at(0));
  std::vector<shared_tensor> next;  // the condition, then the carried values
  if (state.active == 0) {
    state.counter = 0;
    for (std::size_t i = 1; i < step.inputs.size(); ++i) next.push_back(read(step.inputs[i]));
  }
  while (true) {
    if (state.active != 0) {
      if (!advance(block)) return false;
      next = close_block(block);
      ++state.counter;
      if (next[0]->wholes.at(0) == 0 || scope.stopped) break;
    }
    if (state.counter >= bound) break;
    state.active = 1;
    open_block(block);
    const auto index = static_cast<std::int64_t>(state.counter);
    store(inputs[0], std::make_shared<const tensor>(tensor{.wholes = {index}, .whole = true}));
    for (std::size_t i = 0; i < next.size(); ++i) store(inputs[i + 1], std::move(next[i]));
    ++progress;
    spend(node_overhead_operations + static_cast<double>(plan.blocks[block].owned.size()));
    // An iteration counts as a node, so that a poll also ends in a loop without nodes.
    if (nodes_left == 0) {
      more = true;
      return false;
    }
    --nodes_left;
  }
  state.active = 0;
  for (std::size_t i = 0; i < step.outputs.size(); ++i)
    store(step.outputs[i], std::move(next[i + 1]));
  return true;
}

bool part_state::run_branch(const part_plan::step& step, step_state& state) {
  if (state.active == 0) {
    state.active = read(step.inputs[0])->wholes.at(0) != 0 ? 1 : 2;
    open_block(step.bodies[state.active - 1U]);
  }
  const auto block = step.bodies[state.active - 1U];
  if (!advance(block)) return false;
  auto results = close_block(block);
  for (std::size_t i = 0; i < results.size(); ++i) store(step.outputs[i], std::move(results[i]));
  state.active = 0;
  return true;
}

bool part_state::run_call(const part_plan::step& step) {
  component_call request{.call = *step.source, .now = messages::time_point(scope.now)};
  for (const auto position : step.inputs) {
    request.inputs.push_back(read(position).get());
    request.input_types.push_back(*plan.entries[position].type);
  }
  for (const auto position : step.outputs) {
    request.result_types.push_back(*plan.entries[position].type);
  }
  auto& callee = *components.at(text_of(*step.source, "slot"));
  const bool is_ready = callee.ready(request);
  if (is_ready) {
    spend(callee.operations(request));
    store_results(step, callee.call(request));
  }
  flush_protocols();
  return is_ready;
}

bool part_state::run_control(const part_plan::step& step, step_state& state) {
  control_node::inputs inputs;
  for (const auto position : step.inputs) {
    inputs.push_back((state.control->is_eager() ? held[position] : read(position)).get());
  }
  auto results = state.control->fire(inputs, scope);
  if (results) store_results(step, std::move(*results));
  return results.has_value();
}

}  // namespace starling::programs
