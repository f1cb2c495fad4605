#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "actors/program/roles/roster.hpp"
#include "messages/types/time.hpp"
#include "optimizers/programs/graph/nodes.hpp"
#include "optimizers/state.hpp"

namespace starling::optimizers {
class column_table;
struct dataset;
}  // namespace starling::optimizers

namespace starling::programs {

/// What the components and control operators of one peer know about the others.
struct peer_directory {
  roster peers{};
  messages::node_id me{};
  std::vector<std::uint8_t> alive{};  ///< By site. All are alive unless a protocol says otherwise.

  /// The centre and the sites without `me`, in ascending order.
  [[nodiscard]] std::vector<messages::node_id> others() const;
};

/// What a component is constructed from. Only `directory` and `calls` outlive the constructor.
struct component_context {
  std::string slot{};
  std::map<std::string, std::string> settings{};  ///< Checked, and complete with their defaults.
  peer_directory* directory = nullptr;
  std::vector<const node*> calls{};  ///< The calls to this slot at this peer.
  std::uint64_t seed = 0;            ///< The same at every peer.
  double memory_bytes_max = 1e9;     ///< A component must not grow beyond this.
  /// Only a data source is given these. Each may be null.
  const optimizers::column_table* table = nullptr;
  const optimizers::dataset* examples = nullptr;
  std::size_t smallest_cell = 0;  ///< Of the site's policy.
  bool resumes = false;           ///< The part will continue from a checkpoint.

  /// These throw std::invalid_argument if the setting is absent or of another type.
  [[nodiscard]] const std::string& text(const std::string& name) const;
  [[nodiscard]] std::uint64_t integer(const std::string& name) const;
  [[nodiscard]] double real(const std::string& name) const;
};

/// One call. It comes from an untrusted file: a component checks it and throws std::exception.
struct component_call {
  const node& call;
  std::vector<const tensor*> inputs{};
  std::vector<tensor_type> input_types{};
  std::vector<tensor_type> result_types{};  ///< The part checks the results against these.
  messages::time_point now{};               ///< Counts from the start of the run.

  [[nodiscard]] bool is(const char* operation) const { return call.operation == operation; }
  /// These throw std::runtime_error if there is no such input or result.
  [[nodiscard]] const tensor& input(std::size_t index) const;
  [[nodiscard]] const tensor& input(std::size_t index, element elements) const;
  /// The size of the last axis of the first result.
  [[nodiscard]] std::size_t result_size() const;
  /// Throws: std::runtime_error that names the operation as unknown.
  [[noreturn]] void reject_operation() const;
};

tensor make_trigger();
tensor make_floats(std::vector<float> numbers);           ///< With one axis.
tensor make_integers(std::vector<std::int64_t> numbers);  ///< With one axis.

/// What fills a slot. Derive from the interface of a role, in roles.hpp or data_source.hpp.
class component {
 public:
  virtual ~component() = default;

  [[nodiscard]] virtual role component_role() const = 0;
  /// Returns false to answer later. The part runs other nodes, and asks again at each poll.
  virtual bool ready(const component_call& /*request*/) { return true; }
  /// When the part should be polled for this component, on the clock of `component_call::now`.
  [[nodiscard]] virtual std::optional<messages::time_point> next_deadline() const { return {}; }
  /// The arithmetic that a call will take, roughly. It counts towards the policy's limit.
  [[nodiscard]] virtual double operations(const component_call& /*request*/) const { return 0; }
  virtual std::vector<tensor> call(const component_call& request) = 0;
  /// Saves or restores all that decides later results. Returns false if it cannot.
  virtual bool exchange(optimizers::state& saved) = 0;
};

/// The base of a role's interface.
template <role Kind>
class role_component : public component {
 public:
  static constexpr role kind = Kind;
  [[nodiscard]] role component_role() const final { return Kind; }
};

struct component_setting {
  enum class type : std::uint8_t { text, integer, real };  ///< An integer is not negative.

  std::string name{};
  type kind = type::text;
  std::optional<std::string> default_value{};  ///< None: the setting is required.
  /// Whether a program file may set it. Keep this false for paths and addresses.
  bool from_program = false;
};

/// An operation that a component adds to its role.
struct component_operation {
  std::string name{};
  std::vector<std::optional<element>> inputs{};  ///< None: any element type.
};

class backend_component;
class model_component;
class index_component;
class aggregator_component;
class codec_component;
class peer_selector;
class data_source;

template <class Component, class... Roles>
concept inherits_call_of = requires {
  requires(std::is_same_v<decltype(&Component::call),
                          std::vector<tensor> (Roles::*)(const component_call&)> ||
           ...);
};

struct component_type {
  std::string name{};
  role kind = role::model;
  std::vector<component_setting> settings{};
  /// May throw std::exception.
  std::function<std::unique_ptr<component>(const component_context&)> make{};
  /// All that it takes besides its role's operations. None: unknown, so `install` checks no call.
  std::optional<std::vector<component_operation>> added_operations{};
};

/// Adds the defaults to `context.settings`, and returns the names of required ones that are absent.
/// Throws: std::invalid_argument for a setting that is unknown or mistyped.
std::vector<std::string> complete_settings(const component_type& type, component_context& context);

/// Describes a class with a `type_name`, and optionally static `settings()` and
/// `added_operations()`, and a constructor that takes the context.
template <class Component>
component_type component_type_of() {
  component_type type{.name = Component::type_name, .kind = Component::kind};
  if constexpr (requires { Component::settings(); }) type.settings = Component::settings();
  if constexpr (requires { Component::added_operations(); }) {
    type.added_operations = Component::added_operations();
  } else if constexpr (inherits_call_of<Component, backend_component, model_component,
                                        index_component, aggregator_component, codec_component,
                                        peer_selector, data_source>) {
    type.added_operations.emplace();
  }
  type.make = []([[maybe_unused]] const component_context& context) -> std::unique_ptr<component> {
    if constexpr (std::is_constructible_v<Component, const component_context&>) {
      return std::make_unique<Component>(context);
    } else {
      return std::make_unique<Component>();
    }
  };
  return type;
}

}  // namespace starling::programs
