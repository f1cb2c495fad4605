// Installed as caf/detail/init_fun_factory.hpp, where it is found before CAF's own header.
//
// For `system.spawn(f)` without arguments, CAF 0.17 dereferences an empty shared_ptr to an empty
// tuple. libstdc++ checks that in a build without optimisation, and aborts. This specialisation
// calls `f` directly, so the application keeps all of the library's assertions. It has the members
// of CAF's template, because code that is compiled without this header has the same symbols.
#pragma once
#pragma GCC system_header

#include <memory>
#include <tuple>
#include <utility>

#include <caf/behavior.hpp>  // CAF's header needs it, and does not include it

#include_next <caf/detail/init_fun_factory.hpp>

namespace caf::detail {

template <class Base, class F, bool ReturnsBehavior, bool HasSelfPtr>
class init_fun_factory_helper<Base, F, std::shared_ptr<std::tuple<>>, ReturnsBehavior, HasSelfPtr>
    final : public init_fun_factory_helper_base {
 public:
  init_fun_factory_helper(F fun, std::shared_ptr<std::tuple<>> args)
      : fun_(std::move(fun)), args_(std::move(args)) {}

  behavior operator()(local_actor* self) final {
    if (hook_ != nullptr) hook_(self);
    if constexpr (ReturnsBehavior) {
      auto result = call(self);
      return std::move(result.unbox());
    } else {
      call(self);
      return behavior{};
    }
  }

 private:
  auto call([[maybe_unused]] local_actor* self) {
    if constexpr (HasSelfPtr) {
      return fun_(static_cast<Base*>(self));
    } else {
      return fun_();
    }
  }

  F fun_;
  std::shared_ptr<std::tuple<>> args_;
};

}  // namespace caf::detail
