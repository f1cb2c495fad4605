#pragma once

#include <exception>
#include <new>
#include <string>
#include <utility>

#include "messages/types/run_cause.hpp"

namespace starling {

/// A base of the exceptions that know their cause.
struct has_attribution {
  attribution origin;
};

/// An `Error`, such as std::runtime_error, with its cause.
template <class Error>
struct attributed_error : Error, has_attribution {
  attributed_error(attribution why, const std::string& text)
      : Error(text), has_attribution{std::move(why)} {}
};

/// `otherwise` is for an exception that does not know its cause.
inline attribution attribution_of(const std::exception& error,
                                  run_cause otherwise = run_cause::unspecified) {
  if (dynamic_cast<const std::bad_alloc*>(&error) != nullptr) return {run_cause::out_of_memory};
  const auto* known = dynamic_cast<const has_attribution*>(&error);
  return known != nullptr && known->origin.cause != run_cause::unspecified ? known->origin
                                                                           : attribution{otherwise};
}

}  // namespace starling
