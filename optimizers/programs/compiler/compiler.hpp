#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/programs/analysis/types.hpp"
#include "optimizers/programs/graph/passport.hpp"
#include "optimizers/programs/graph/program_error.hpp"

namespace starling::programs {

/// What passes read and change.
struct compilation {
  program_file file{};
  std::vector<binding> bindings{};
  std::chrono::milliseconds deadline{};
  std::optional<type_table> types{};
  std::optional<place_table> places{};
  std::string disclosure{};
};

/// A pure function of the compilation. It rejects a program by throwing program_error.
struct pass {
  std::string name;
  std::function<void(compilation&)> run;
};

/// inline, validate, types, places, grades, slots, cut, deadlines, disclosure.
std::vector<pass> standard_passes();

/// Checks a recorded program, cuts it into parts, and adds the passport.
class compiler {
 public:
  compiler& bind(role kind, const std::string& slot, const std::string& component);
  /// `Component::type_name` is the name under which the component is registered.
  template <class Component>
  compiler& bind_backend(const std::string& slot) {
    return bind(role::backend, slot, Component::type_name);
  }
  template <class Component>
  compiler& bind_model(const std::string& slot) {
    return bind(role::model, slot, Component::type_name);
  }
  template <class Component>
  compiler& bind_index(const std::string& slot) {
    return bind(role::index, slot, Component::type_name);
  }
  template <class Component>
  compiler& bind_aggregator(const std::string& slot) {
    return bind(role::aggregator, slot, Component::type_name);
  }
  template <class Component>
  compiler& bind_codec(const std::string& slot) {
    return bind(role::codec, slot, Component::type_name);
  }
  template <class Component>
  compiler& bind_data(const std::string& slot) {
    return bind(role::data, slot, Component::type_name);
  }
  template <class Component>
  compiler& bind_peers(const std::string& slot) {
    return bind(role::peers, slot, Component::type_name);
  }
  template <class Component>
  compiler& bind_protocol(const std::string& slot) {
    return bind(role::protocol, slot, Component::type_name);
  }

  /// How long a part that can do nothing else waits for a value from another place.
  compiler& deadline(std::chrono::milliseconds limit);

  [[nodiscard]] const std::vector<pass>& passes() const { return passes_; }
  /// Throws: std::invalid_argument for an unknown name or an index past the end.
  compiler& remove_pass(const std::string& name);
  compiler& insert_pass(std::size_t index, pass added);

  /// Takes the bytes from `module::build`, and returns those of the compiled file.
  [[nodiscard]] messages::result<std::string, program_error> compile(
      std::string_view recorded) const;

 private:
  std::vector<pass> passes_ = standard_passes();
  std::vector<binding> bindings_;
  std::chrono::milliseconds deadline_ = std::chrono::minutes{10};
};

}  // namespace starling::programs
