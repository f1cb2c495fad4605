#include "deploy/python/run/python_member_driver.hpp"

#include <cmath>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "deploy/python/arrays_driver.hpp"
#include "deploy/python/privacy_driver.hpp"

namespace starling::python {

namespace {

/// Set in the saved count of examples where the object's own state follows: a length and bytes.
constexpr std::uint64_t state_follows = std::uint64_t{1} << 63U;

optimizers::measurement measurement_of(const object& examples, const object& metrics) {
  optimizers::measurement out{{examples.as_count()}, {}};
  for (const auto& item : metrics.attribute("items")().as_vector()) {
    out.metrics[item[0].as_text()] = item[1].as_double();
  }
  return out;
}

void warn_of_missing_state(member_context& context) {
  if (context.warned_of_missing_state.exchange(true)) return;
  const gil_acquire gil;
  try {
    if (context.on_warning->is_none()) return;
    (*context.on_warning)(std::string_view(
        "an earlier version wrote this checkpoint, which holds a client's parameters only: the "
        "resumed run starts without whatever else the client keeps, such as optimizer state"));
  } catch (...) {
    context.errors->keep();
  }
}

}  // namespace

python_member::python_member(std::shared_ptr<member_context> context, messages::node_id node,
                             messages::tensor start)
    : context_(std::move(context)), node_(node), adopted_(std::move(start)) {}

template <class Use>
bool python_member::with_object(const Use& use) const {
  auto& errors = *context_->errors;
  const trouble::call running(errors);
  if (errors.flag()) return false;
  try {
    if (!object_) object_ = share((*context_->make)(node_.value));
    if (std::exchange(lacks_state_, false)) warn_of_missing_state(*context_);
    if (const auto state = std::exchange(state_to_load_, std::nullopt)) {
      object_->attribute("load_state")(to_bytes(*state));
    }
    use(*object_);
    return true;
  } catch (...) {
    errors.keep();
    return false;
  }
}

optimizers::proposal python_member::propose(messages::round_number round) {
  optimizers::proposal out{.parameters = adopted_, .base = adopted_, .samples = {}};
  last_fit_ = {};
  const bool called = with_object([&](const object& member) {
    const auto returned = member.attribute("fit")(view_of(adopted_), round.value,
                                                  steps_ ? dict_of(steps_) : object());
    out.withheld = returned.is_none();
    if (!returned.as_bool()) return;
    auto trained = tensor_of(returned[0]);
    if (trained.size() != adopted_.size()) {
      throw std::invalid_argument("a member was given " + std::to_string(adopted_.size()) +
                                  " parameters and gives back " + std::to_string(trained.size()));
    }
    last_fit_ = measurement_of(returned[1], returned[2]);
    out.parameters = std::move(trained);
  });
  out.withheld = out.withheld || !called;
  out.samples = last_fit_.examples;
  const double loss = last_fit_.value_of("loss");
  out.score = std::isfinite(loss) ? loss : 0;
  worked_ += out.samples;
  return out;
}

std::uint64_t python_member::rows() const {
  const gil_acquire gil;
  return (*context_->rows)(node_.value).as_count();
}

void python_member::adopt(const messages::combination& heard, messages::round_number /*round*/) {
  adopted_ = heard.parameters;
}

optimizers::measurement python_member::measure(const messages::tensor& model,
                                               messages::round_number round) const {
  optimizers::measurement measured;
  with_object([&](const object& member) {
    const auto returned = member.attribute("evaluate")(view_of(model), round.value);
    measured = measurement_of(returned[0], returned[1]);
    measured.sums = nlohmann::json::parse(returned[2].as_text()).get<summed_arrays>();
  });
  return measured;
}

bool python_member::exchange(optimizers::state& s) {
  s.exchange(adopted_.mutate());
  if (s.reading()) {
    restore(s);
  } else {
    save(s);
  }
  return true;
}

void python_member::save(optimizers::state& s) {
  std::vector<std::byte> state;
  const bool saved = with_object([&](const object& member) {
    const auto returned = member.attribute("save_state")();
    state.assign(returned.as_bytes().begin(), returned.as_bytes().end());
  });
  if (!saved) throw std::runtime_error("the run ended before the member saved its state");
  std::uint64_t worked = worked_.value | state_follows;
  std::uint64_t size = state.size();
  s.exchange(worked);
  s.exchange(size);
  s.exchange(state);
}

void python_member::restore(optimizers::state& s) {
  std::uint64_t worked = 0;
  s.exchange(worked);
  worked_ = {worked & ~state_follows};
  lacks_state_ = (worked & state_follows) == 0;
  if (lacks_state_) return;
  std::uint64_t size = 0;
  s.exchange(size);
  if (size > s.left()) return s.refuse();
  state_to_load_.reset();
  if (size > 0) s.exchange(state_to_load_.emplace(size));
}

}  // namespace starling::python
