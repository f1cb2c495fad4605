#include "actors/program/components/contract.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <numeric>
#include <set>
#include <stdexcept>

#include "actors/program/roles/data_source.hpp"
#include "actors/program/roles/roles.hpp"
#include "messages/types/random.hpp"

namespace starling::programs {

namespace {

constexpr std::uint32_t contract_sites = 8;

template <class Work>
bool throws_in_contract(const Work& work) {
  try {
    work();
  } catch (const std::exception&) {
    return true;
  }
  return false;
}

double contract_dot(std::span<const float> a, std::span<const float> b) {
  return std::inner_product(a.begin(), a.end(), b.begin(), 0.0);
}

/// One instance of the component under test.
class contract_subject {
 public:
  contract_subject(const component_type& type, const contract_options& options,
                   std::set<std::string>& violations)
      : options_(&options), violations_(&violations) {
    directory_ = {{{contract_sites}}, {0}, std::vector<std::uint8_t>(contract_sites, 1)};
    for (std::uint32_t i = 0; i < contract_sites; ++i) {
      directory_.peers.sites.push_back({"site" + std::to_string(i), {i}});
    }
    component_context context{"slot", options.settings, &directory_};
    const auto missing = complete_settings(type, context);
    if (!missing.empty()) throw std::runtime_error("it needs the setting " + missing[0]);
    if (type.kind == role::data) add_batch_call();
    calls_.insert(calls_.end(), options.calls.begin(), options.calls.end());
    for (const auto& each : calls_) {
      nodes_.push_back({each.operation, {}, {}, each.attributes, domain_of(type.kind)});
      nodes_.back().attributes["results"] = types_attribute(each.results);
    }
    for (const auto& each : nodes_) context.calls.push_back(&each);
    context.table = options.table;
    context.examples = options.examples;
    made_ = type.make(context);
    if (!made_ || made_->component_role() != type.kind) {
      throw std::runtime_error("its factory gives no component of its role");
    }
    if (type.kind == role::data) dynamic_cast<data_source&>(*made_).load(context);
  }
  contract_subject(const contract_subject&) = delete;
  contract_subject& operator=(const contract_subject&) = delete;
  ~contract_subject() = default;

  component& made() { return *made_; }

  /// Uses the component and returns all its answers. They depend on what earlier passes have left.
  std::vector<double> run_pass(std::int64_t pass) {
    random_ = messages::random_source(static_cast<std::uint64_t>(pass));
    pass_ = pass;
    answers_.clear();
    const messages::time_point now(std::chrono::seconds(1 + pass));
    make_calls(now);
    switch (made_->component_role()) {
      case role::backend:
        check(dynamic_cast<backend_component&>(*made_));
        break;
      case role::model:
        check(dynamic_cast<model_component&>(*made_));
        break;
      case role::index:
        check(dynamic_cast<index_component&>(*made_));
        break;
      case role::aggregator:
        check(dynamic_cast<aggregator_component&>(*made_));
        break;
      case role::codec:
        check(dynamic_cast<codec_component&>(*made_));
        break;
      case role::data:
        check(dynamic_cast<data_source&>(*made_));
        break;
      case role::peers:
        check(dynamic_cast<peer_selector&>(*made_));
        break;
      case role::protocol:
        check(dynamic_cast<protocol_component&>(*made_), now);
        break;
    }
    const auto due = made_->next_deadline();
    require(!due || *due > now, "its next deadline must lie in the future");
    return answers_;
  }

  void require(bool holds, const char* rule) const {
    if (!holds) violations_->insert(rule);
  }

 private:
  template <class Numbers>
  void note(const Numbers& numbers) {
    for (const auto each : numbers) answers_.push_back(static_cast<double>(each));
  }

  std::vector<float> uniform(std::size_t count, double low, double high) {
    std::vector<float> numbers(count);
    for (auto& each : numbers) each = static_cast<float>(random_.uniform(low, high));
    return numbers;
  }

  void add_batch_call() {
    if (options_->columns.empty()) throw std::runtime_error("the test needs `columns`");
    const auto width = std::ssize(options_->columns) - 1;
    calls_.push_back(
        {"NextBatch",
         {},
         {{element::float32, {rows_axis, width}}, {element::float32, {rows_axis}}},
         {{"columns", texts_attribute(options_->columns)}, {"size", integer_attribute(3)}}});
  }

  void make_calls(messages::time_point now) {
    for (std::size_t i = 0; i < calls_.size(); ++i) {
      component_call request{nodes_[i], {}, {}, calls_[i].results, now};
      for (const auto& input : calls_[i].inputs) {
        request.inputs.push_back(&input);
        request.input_types.push_back({input.element(), input.shape});
      }
      if (!made_->ready(request)) continue;
      const auto results = made_->call(request);
      const auto has_type = [](const tensor& result, const tensor_type& type) {
        return conforms(result, type, contract_sites);
      };
      require(std::ranges::equal(results, calls_[i].results, has_type),
              "a call must return the declared types");
      for (const auto& result : results) note(values_of(result));
    }
  }

  void check(backend_component& backend) {
    const auto a = make_tensor(element::float64, {2, 2}, {1, 2, 3, 4});
    const auto b = make_tensor(element::float64, {2}, {10, 20});
    const auto gives = [&](const char* operation, const std::vector<double>& expected) {
      const auto results = backend.compute({operation, {"a", "b"}, {"c"}}, {&a, &b});
      return results.size() == 1 && results[0].doubles == expected;
    };
    require(gives("Add", {11, 22, 13, 24}), "Add must broadcast, in float64");
    require(gives("MatMul", {50, 110}), "MatMul must multiply a matrix by a vector, in float64");
  }

  void check(model_component& model) {
    const std::vector<float> start(model.parameters().begin(), model.parameters().end());
    note(start);
    const auto inputs = uniform(4 * model.features(), 0, 1);
    const std::vector<float> targets(4);
    const optimizers::batch examples{inputs, targets};
    const auto outputs = model.forward(examples);
    note(outputs);
    require(!outputs.empty() && outputs.size() % 4 == 0, "forward must give outputs for each row");
    std::vector<float> gradient(start.size(), 1);
    const double loss = model.backward(examples, gradient);
    require(std::abs(model.loss(examples).loss - loss) <= 1e-4 * (1 + std::abs(loss)),
            "backward and loss must give the same loss");
    require(std::ranges::equal(model.parameters(), start),
            "only load and apply_change may change it");
    // Along the gradient, the slope of the loss is the gradient's length.
    const double length = std::sqrt(contract_dot(gradient, gradient));
    const auto loss_at = [&](double distance) {
      auto change = gradient;
      for (auto& each : change) each *= static_cast<float>(distance / std::max(length, 1e-30));
      model.load(start);
      require(std::ranges::equal(model.parameters(), start), "load must replace the parameters");
      model.apply_change(change);
      return model.loss(examples).loss;
    };
    const double uphill = loss_at(0.005);
    const double slope = (uphill - loss_at(-0.005)) / 0.01;
    require(length > 0 && std::abs(slope - length) <= 0.1 * length + 1e-4,
            "the gradient must be the derivative of the loss");
  }

  void check(index_component& index) {
    std::vector<std::vector<float>> vectors(20);
    for (auto& each : vectors) each = uniform(16, -1, 1);
    auto sample = make_floats(uniform(std::size_t{256} * 16, -1, 1));
    sample.shape = {256, 16};
    if (pass_ == 0) index.train(sample);
    const auto first = 100 * pass_;
    for (std::size_t i = 0; i < vectors.size(); ++i) {
      index.add(first + static_cast<std::int64_t>(i), vectors[i]);
    }
    const auto best = [&](std::size_t query) {
      const auto matches = index.search(vectors[query], 5);
      require(matches.size() <= 5 &&
                  std::ranges::is_sorted(matches, std::ranges::greater(), &index_match::score),
              "search must return at most `count` matches, the best first");
      for (const auto& match : matches) answers_.push_back(static_cast<double>(match.key));
      return matches.empty() ? -1 : matches[0].key;
    };
    require(best(3) == first + 3, "a stored vector must be its own best match");
    index.remove(first + 3);
    require(best(3) != first + 3, "a removed key must not be found");
    index.add(first + 4, vectors[3]);
    require(best(3) == first + 4, "add must replace the vector of a known key");
  }

  void check(aggregator_component& aggregator) {
    for (int i = 0; i < 11; ++i) aggregator.contribute(make_floats(uniform(6, 1, 2)), 10);
    const auto combined = aggregator.combine();
    note(values_of(combined));
    require(conforms(combined, {element::float32, {6}}, contract_sites) &&
                std::isfinite(contract_dot(combined.numbers, combined.numbers)),
            "combine must give finite numbers of the contributions' type and shape");
    require(throws_in_contract([&] { aggregator.combine(); }),
            "combine must forget the contributions, and throw without any");
    aggregator.contribute(make_floats(uniform(6, 1, 2)), 10);  // for the next pass
  }

  void check(codec_component& codec) {
    if (pass_ == 0) codec.train(uniform(256, -1, 1));
    const auto numbers = uniform(256, -1, 1);
    auto bytes = codec.encode(numbers);
    const auto decoded = codec.decode(bytes, numbers.size());
    note(decoded);
    require(decoded.size() == numbers.size() && contract_dot(numbers, decoded) > 0,
            "decode must approximate what was encoded");
    for (; !bytes.empty(); bytes.resize(bytes.size() / 2)) {
      bytes[bytes.size() / 3] ^= std::byte{0x5A};
      auto size = numbers.size();
      (void)throws_in_contract([&] { size = codec.decode(bytes, numbers.size()).size(); });
      require(size == numbers.size(), "damaged bytes must give `count` numbers or an exception");
    }
  }

  void check(data_source& source) {
    const auto column = source.read({{options_->columns[0]}});
    require(column.columns.size() == 1 && column.cells(0).size() == column.rows &&
                source.read({}).rows == column.rows,
            "every read must give the same number of rows, even without columns");
    if (!column.columns.empty()) note(column.cells(0));
    require(throws_in_contract([&] { source.read({{"no such column"}}); }),
            "an unknown column must be rejected");
  }

  void check(peer_selector& selector) {
    const auto view = selector.view();
    const bool ascends =
        std::ranges::adjacent_find(view, std::ranges::greater_equal()) == view.end();
    require(ascends && (view.empty() || view.back() < contract_sites),
            "the view must list sites in ascending order");
    for (auto chosen : {selector.sample(3), selector.nearest(pass_, 3)}) {
      note(chosen);
      std::ranges::sort(chosen);
      require(chosen.size() <= 3 && std::ranges::includes(view, chosen),
              "sample and nearest must give at most `count` distinct sites of the view");
    }
    const auto nearest = selector.nearest(7, 2);
    require(selector.nearest(7, 2) == nearest, "one key must give the same sites");
  }

  void check(protocol_component& protocol, messages::time_point now) {
    protocol.wake(now);
    // A peer may send back the protocol's own messages, also with values of any other type.
    auto sent = protocol.take_outgoing();
    sent.push_back({{1}, "no such message", make_trigger()});
    for (const auto& message : sent) {
      require(message.peer.value <= contract_sites, "it must send only to peers of the roster");
      answers_.push_back(message.peer.value);
      note(values_of(message.value));
      for (const auto& given : {make_trigger(), make_integers({-1, 7}), message.value}) {
        require(!throws_in_contract([&] {
          protocol.receive({message.peer, message.name, given});
        }),
                "receive must return false for a bad message, and not throw");
      }
    }
    protocol.wake(now);
    answers_.push_back(static_cast<double>(protocol.take_outgoing().size()));
  }

  const contract_options* options_;
  std::set<std::string>* violations_;
  peer_directory directory_;
  std::vector<contract_call> calls_;
  std::vector<node> nodes_;  ///< One for each of `calls_`.
  std::unique_ptr<component> made_;
  messages::random_source random_{0};
  std::int64_t pass_ = 0;
  std::vector<double> answers_;
};

bool same_contract_answers(const std::vector<double>& a, const std::vector<double>& b) {
  return std::ranges::equal(std::as_bytes(std::span(a)), std::as_bytes(std::span(b)));
}

}  // namespace

std::vector<std::string> check_contract(const component_type& type,
                                        const contract_options& options) {
  std::set<std::string> violations;
  try {
    contract_subject first(type, options, violations);
    contract_subject second(type, options, violations);
    contract_subject restored(type, options, violations);
    const auto answers = first.run_pass(0);
    first.require(same_contract_answers(answers, second.run_pass(0)),
                  "two instances must answer alike, and share no state");
    const node unknown{.operation = "NoSuchOperation"};
    first.require(throws_in_contract([&] { second.made().call({unknown}); }),
                  "an unknown operation must be rejected");
    optimizers::state saved;
    if (!first.made().exchange(saved)) throw std::runtime_error("it cannot save itself");
    optimizers::state reading(saved.written());
    first.require(restored.made().exchange(reading) && !reading.broken() &&
                      same_contract_answers(first.run_pass(1), restored.run_pass(1)),
                  "a restored instance must continue as the saved one does");
  } catch (const std::exception& error) {
    violations.insert(std::string("it has failed: ") + error.what());
  }
  return {violations.begin(), violations.end()};
}

}  // namespace starling::programs
