#include "actors/workloads/process/process_member_driver.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cmath>
#include <cstring>
#include <iostream>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <string_view>
#include <utility>
#include <vector>

#include <poll.h>

namespace starling::actors {

namespace {

using nlohmann::json;
using std::chrono::steady_clock;

constexpr std::size_t line_max = 65'536;
constexpr std::uint64_t parameters_max = std::uint64_t{1} << 31U;
constexpr std::uint64_t saved_bytes_max = std::uint64_t{1} << 32U;

std::string_view bytes_of(const messages::tensor& t) {
  const auto bytes = t.bytes();
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};  // NOLINT: as they are stored
}

/// The number under a key; NaN where there is none.
double number_in(const json& said, const char* key) {
  const auto found = said.find(key);
  return found != said.end() && found->is_number() ? found->get<double>()
                                                   : std::numeric_limits<double>::quiet_NaN();
}

/// "loss", "accuracy" and the numbers in the object "metrics".
std::map<std::string, double> metrics_in_answer(const json& said) {
  std::map<std::string, double> metrics;
  if (const auto named = said.find("metrics"); named != said.end() && named->is_object()) {
    for (const auto& [name, value] : named->items()) {
      if (value.is_number()) metrics[name] = value.get<double>();
    }
  }
  for (const char* name : {"loss", "accuracy"}) {
    if (const double value = number_in(said, name); !std::isnan(value)) metrics[name] = value;
  }
  return metrics;
}

/// Empty unless the blocks cover exactly `dimension` parameters.
std::vector<optimizers::parameter_block> layout_in_answer(const json& said, std::size_t dimension) {
  std::vector<optimizers::parameter_block> blocks;
  std::size_t offset = 0;
  for (const auto& one : said) {
    if (!said.is_array() || !one.is_object()) return {};
    const auto name = one.value("name", json()), size = one.value("size", json());
    if (!name.is_string() || !size.is_number_unsigned() || size == 0 || size > dimension - offset)
      return {};
    blocks.push_back({name.get<std::string>(),
                      offset,
                      {size.get<std::size_t>()},
                      one.value("statistics", json()) == true});
    offset += blocks.back().size();
  }
  if (offset != dimension) blocks.clear();
  return blocks;
}

bool is_example_count(double examples) {
  return examples >= 0 && examples <= 1e15;
}

}  // namespace

/// Questions and answers: a line of JSON, and behind it as many numbers as its "parameters" says.
class process_member::talk {
 public:
  struct answer {
    json said;
    messages::tensor parameters;  ///< Empty where the line names none.
  };

  explicit talk(const starling::strategy::process& how)
      : name_(how.command.front()), answer_within_(how.answer_within) {
    auto started = child::start(how.command);
    if (!started) throw std::runtime_error(started.error());
    program_ = *std::move(started);
  }

  answer ask(json question, const messages::tensor& parameters) {
    if (!parameters.empty()) question["parameters"] = parameters.size();
    program_->send(question.dump() + '\n');
    program_->send(bytes_of(parameters));
    asked_ = steady_clock::now();
    answer out{line(), {}};
    const auto count = out.said.find("parameters");
    if (count == out.said.end()) return out;
    if (!count->is_number_unsigned() || count->get<std::uint64_t>() > parameters_max) {
      refuse("\"parameters\" says how many there are");
    }
    out.parameters = numbers(count->get<std::size_t>());
    return out;
  }

  std::vector<std::byte> save() {
    const auto said = ask({{"do", "save"}}, {}).said;
    const auto count = said.find("bytes");
    if (count == said.end() || !count->is_number_unsigned() ||
        count->get<std::uint64_t>() > saved_bytes_max) {
      refuse("\"bytes\", the size of its state: at most 4 GiB");
    }
    const auto size = count->get<std::size_t>();
    while (heard_.size() < size) hear();
    const auto bytes = std::as_bytes(std::span(heard_).first(size));
    std::vector<std::byte> state(bytes.begin(), bytes.end());
    heard_.erase(0, size);
    return state;
  }

  void restore(const std::vector<std::byte>& state) {
    program_->send(json{{"do", "restore"}, {"bytes", state.size()}}.dump() + '\n');
    program_->send({reinterpret_cast<const char*>(state.data()), state.size()});  // NOLINT
    asked_ = steady_clock::now();
    line();
  }

  [[noreturn]] void refuse(const std::string& expected) const {
    throw std::runtime_error(name_ + " has answered something else than expected: " + expected);
  }

 private:
  json line() {
    std::size_t end = heard_.find('\n');
    while (end == std::string::npos) {
      if (heard_.size() > line_max) refuse("a line of JSON");
      hear();
      end = heard_.find('\n');
    }
    json said = json::parse(heard_.substr(0, end), nullptr, false);
    if (!said.is_object()) {
      refuse("a line of JSON, not '" + heard_.substr(0, std::min<std::size_t>(end, 80)) +
             "'; what is for people belongs on stderr");
    }
    heard_.erase(0, end + 1);
    return said;
  }

  messages::tensor numbers(std::size_t count) {
    auto out = messages::tensor::uninitialised(count);
    while (heard_.size() < count * sizeof(float)) hear();
    if (count > 0) std::memcpy(out.mutate().data(), heard_.data(), count * sizeof(float));
    heard_.erase(0, count * sizeof(float));
    return out;
  }

  /// Waits until it has said something more, or has ended.
  void hear() {
    const std::size_t before = heard_.size();
    while (heard_.size() == before) {
      program_->flush();
      std::array<pollfd, 3> ends{{{program_->out(), POLLIN, 0},
                                  {program_->err(), POLLIN, 0},
                                  {program_->has_unsent() ? program_->in() : -1, POLLOUT, 0}}};
      if (::poll(ends.data(), ends.size(), 100) > 0) {
        if (ends[1].revents != 0) std::cerr << program_->read_err() << std::flush;
        if (ends[0].revents != 0) heard_ += program_->read_out();
      }
      if (heard_.size() > before) return;
      if (program_->out() < 0) {
        std::cerr << program_->read_err() << std::flush;
        throw std::runtime_error(name_ + " has ended before it answered");
      }
      if (answer_within_.count() > 0 && steady_clock::now() - asked_ > answer_within_) {
        throw std::runtime_error(name_ + " has not answered within strategy.answer_within");
      }
    }
  }

  std::string name_;
  std::chrono::microseconds answer_within_;
  std::unique_ptr<child> program_;
  std::string heard_;
  steady_clock::time_point asked_;
};

process_member::process_member(const starling::strategy::process& how, const process_place& where)
    : with_(std::make_unique<talk>(how)) {
  auto first = with_->ask(
      {{"do", "begin"}, {"node", where.node.value}, {"nodes", where.nodes}, {"seed", where.seed}},
      {});
  if (first.parameters.empty()) with_->refuse("\"parameters\", and the numbers themselves");
  adopted_ = std::move(first.parameters);
  saves_ = first.said.contains("saves") && first.said["saves"] == true;
  if (!first.said.contains("layout")) return;
  layout_ = layout_in_answer(first.said["layout"], adopted_.size());
  if (layout_.empty())
    with_->refuse(
        "\"layout\", a list of objects with a \"name\" and a positive \"size\", whose sizes add up "
        "to " +
        std::to_string(adopted_.size()));
}

process_member::~process_member() = default;

optimizers::proposal process_member::propose(messages::round_number round) {
  auto found = with_->ask({{"do", "learn"}, {"round", round.value}}, adopted_);
  if (found.parameters.size() != adopted_.size()) {
    with_->refuse(std::to_string(adopted_.size()) + " parameters, as it was given");
  }
  const double examples = number_in(found.said, "examples");
  if (!is_example_count(examples)) with_->refuse("\"examples\", how many it has learned from");
  const messages::sample_count samples{static_cast<std::uint64_t>(examples)};
  worked_ += samples;
  last_fit_ = {samples, metrics_in_answer(found.said)};
  const double loss = number_in(found.said, "loss");
  return {.parameters = std::move(found.parameters),
          .base = adopted_,
          .samples = samples,
          .score = std::isfinite(loss) ? loss : 0};
}

void process_member::adopt(const messages::combination& heard, messages::round_number /*round*/) {
  adopted_ = heard.parameters;
}

optimizers::measurement process_member::measure(const messages::tensor& model,
                                                messages::round_number /*round*/) const {
  const auto answer = with_->ask({{"do", "judge"}}, model).said;
  const double examples = answer.contains("examples") ? number_in(answer, "examples") : 1;
  if (!is_example_count(examples)) with_->refuse("\"examples\", how many it has evaluated on");
  return {{static_cast<std::uint64_t>(examples)}, metrics_in_answer(answer)};
}

bool process_member::exchange(optimizers::state& s) {
  s.exchange(adopted_.mutate());
  s.exchange(worked_);
  std::uint8_t saved = saves_ ? 1 : 0;
  s.exchange(saved);
  if (saved == 0) return true;
  auto state = s.reading() ? std::vector<std::byte>() : with_->save();
  std::uint64_t size = state.size();
  s.exchange(size);
  if (s.reading() && (size > s.left() || !saves_)) {
    s.refuse();  // cut, or of another program
    return true;
  }
  state.resize(size);
  s.exchange(state);
  if (s.reading()) with_->restore(state);
  return true;
}

optimizers::strategy_factory warning_of_unsaved_state(
    optimizers::strategy_factory strategies, std::function<void(const std::string&)> warn) {
  return [strategies = std::move(strategies), warn = std::move(warn),
          warned = std::make_shared<std::atomic<bool>>(false)](messages::node_id node) {
    auto made = strategies(node);
    const auto* member = dynamic_cast<const process_member*>(made.get());
    if (member != nullptr && !member->saves() && !warned->exchange(true)) {
      warn(
          "the program of strategy.command does not answer \"begin\" with \"saves\": true, so "
          "checkpoints hold its parameters only: a resumed run loses whatever else it keeps, such "
          "as optimizer state and its position in the data (see docs/guides/own-process.md)");
    }
    return made;
  };
}

}  // namespace starling::actors
