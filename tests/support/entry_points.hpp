#pragma once

#include <map>
#include <string>

namespace support {

/// Registers the entry point of one of several programs that are compiled and linked as one.
template <class Function>
struct entry_point {
  entry_point(const char* name, Function* function) { all()[name] = function; }

  /// Null if no entry point of this type has the name.
  static Function* find(const std::string& name) { return all()[name]; }

 private:
  static std::map<std::string, Function*>& all() {
    static std::map<std::string, Function*> by_name;
    return by_name;
  }
};

}  // namespace support
