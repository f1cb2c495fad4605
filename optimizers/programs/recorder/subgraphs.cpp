// What the recorder writes as a graph of its own: loops, branches and modules.

#include <utility>

#include "messages/text/printable.hpp"
#include "optimizers/programs/recorder/operators.hpp"
#include "optimizers/programs/recorder/recording.hpp"

namespace starling::programs {

iteration until(const value& done, iteration next) {
  next.done = done;
  return next;
}

value graph::repeat(std::int64_t count, const value& start,
                    const std::function<iteration(value)>& step, line at) {
  const auto step_one = [&step](const values& carried, const value&) { return step(carried[0]); };
  return repeat(count, values{start}, step_one, at)[0];
}

values graph::repeat(std::int64_t count, const values& start,
                     const std::function<iteration(const values& carried, value index)>& step,
                     line at) {
  values inputs{constant(tensor{.wholes = {count}, .whole = true}, at),
                scalar(1, element::boolean, at)};
  inputs.insert(inputs.end(), start.begin(), start.end());
  // A site's rows may not end its loop, so a further value says that the others stay as they are.
  if (state_->at_each_site) inputs.push_back(scalar(0, element::boolean, at));
  node loop{.operation = "Loop",
            .inputs = state_->names_of(inputs, *this, at),
            .source = state_->source_of(at)};

  state_->open_scope("loop", true);
  values given;
  for (const auto& name : loop.inputs)
    given.push_back(state_->add_input(*this, state_->types.at(name)));
  auto next = step({given.begin() + 2, given.begin() + 2 + std::ssize(start)}, given[0]);
  if (next.carried.size() != start.size())
    throw program_error(fault::type, loop.source + ": the loop starts with " +
                                         std::to_string(start.size()) + " values and returns " +
                                         std::to_string(next.carried.size()));
  if (state_->at_each_site) {
    for (std::size_t i = 0; i < start.size(); ++i)
      next.carried[i] =
          record("", "Where", {given.back(), given[i + 2], next.carried[i]}, {}, 1, at)[0];
    next.carried.push_back(
        record("", "Or", {given.back(), next.done.value_or(given.back())}, {}, 1, at)[0]);
    next.done.reset();
  }
  values results{next.done ? record("", "Not", {*next.done}, {}, 1, at)[0] : given[1]};
  results.insert(results.end(), next.carried.begin(), next.carried.end());
  loop.attributes["body"] = graph_attribute(state_->close_scope(*this, results, at));

  const std::vector<std::string> carried(loop.inputs.begin() + 2, loop.inputs.end());
  auto last = state_->append_like(*this, std::move(loop), carried);
  last.resize(start.size());
  return last;
}

values graph::attempt(std::int64_t count, const std::function<void()>& records,
                      const std::function<value(const values& outputs)>& is_done, line at) {
  values inputs{constant(tensor{.wholes = {count}, .whole = true}, at),
                scalar(1, element::boolean, at)};
  state_->open_scope("loop", true);
  state_->add_input(*this, type_of(inputs[0]));
  const auto goes_on = state_->add_input(*this, type_of(inputs[1]));
  const auto outer = std::exchange(state_->attempted, std::vector<std::string>());
  records();
  const auto names = *std::exchange(state_->attempted, outer);
  values results;
  for (const auto& name : names) results.push_back(state_->outputs.at(name));
  results.insert(results.begin(), is_done ? !is_done(results) : goes_on);
  for (const auto& name : names) state_->add_input(*this, type_of(state_->outputs.at(name)));
  node loop{.operation = "Loop", .source = state_->source_of(at)};
  loop.attributes["body"] = graph_attribute(state_->close_scope(*this, results, at));

  // No iteration reads the values that the loop starts with, so any of the right types do.
  std::optional<value> by_site;
  for (const auto& name : names) {
    auto [elements, shape] = type_of(state_->outputs.at(name));
    const bool has_sites = !shape.empty() && shape[0] == sites_axis;
    if (has_sites && !by_site) by_site = collect(outer ? "inner_start" : "start", scalar(0), at);
    auto start = has_sites ? *by_site : scalar(0);
    for (std::size_t axis = 1; has_sites && axis < shape.size(); ++axis)
      start = unsqueeze(start, 1);
    if (has_sites) shape[0] = 1;
    inputs.push_back(cast(start + zeros(shape), elements));
  }
  loop.inputs = state_->names_of(inputs, *this, at);
  const std::vector<std::string> carried(loop.inputs.begin() + 2, loop.inputs.end());
  auto last = state_->append_like(*this, std::move(loop), carried);
  for (std::size_t i = 0; i < names.size(); ++i)
    output(names[i].substr(state_->name_prefix.size()), last[i], at);
  return last;
}

values graph::branch(const value& condition, const std::function<values()>& then,
                     const std::function<values()>& otherwise, line at) {
  node choice{.operation = "If",
              .inputs = state_->names_of({condition}, *this, at),
              .source = state_->source_of(at)};
  state_->open_scope("then", true);
  choice.attributes["then_branch"] = graph_attribute(state_->close_scope(*this, then(), at));
  state_->open_scope("else", true);
  choice.attributes["else_branch"] = graph_attribute(state_->close_scope(*this, otherwise(), at));
  const auto like = graph_of(choice, "then_branch").outputs;
  return state_->append_like(*this, std::move(choice), like);
}

values graph::call(const module& callee, const values& arguments, line at) {
  state_->record_setup(*this, callee, at);
  std::size_t returned = 0;
  const auto records = [&](graph& inner, const values& parameters) {
    auto results = callee.records_(inner, parameters);
    returned = results.size();
    return results;
  };
  auto added = state_->record_function(*this, callee.name_, records, arguments, at);
  auto results =
      state_->append_like(*this, std::move(added), state_->file.functions.back().outputs);
  results.resize(returned);
  return results;
}

module::module(std::string name, nested_body records, main_body setup) :name_(std::move(name)),
    records_(std::move(records)), setup_(std::move(setup)) {
  if (!is_identifier(name_))
    throw program_error(fault::malformed, "a module cannot be named \"" +
                                              messages::printable(name_) +
                                              "\"; a name has letters, digits, _, - and .");
}

module::module(std::string name, main_body records, main_body setup) :module(
    std::move(name), nested_body([main = std::move(records)](graph& g, const values&) {
      main(g);
      return values{};
    }),
    std::move(setup)) {}

std::string module::build(graph::source_finder find_source) const {
  graph g(std::move(find_source));
  auto& state = *g.state_;
  state.record_setup(g, *this, source_line::here());
  records_(g, {});
  auto& recorded = state.scopes.front().contents.nodes;
  state.file.nodes.insert(state.file.nodes.end(), recorded.begin(), recorded.end());
  state.file.name = name_;
  state.file.version = standard_version;
  return optimizers::write_onnx(state.file);
}

}  // namespace starling::programs
