#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace starling::actors {

/// Tasks of the program's own, by name.
using native_tasks = std::map<std::string, std::function<std::string(std::string_view)>>;

/// PROGRAM --cell ENGINE MEMORY_MB sum|bytes NAME, where ENGINE and NAME are `interpreter` and the
/// entry, `compiled` and a shared object, or `native` and a task. The engine `translator` ignores
/// NAME and answers a metered module with its C source.
inline constexpr std::string_view cell_word = "--cell";

}  // namespace starling::actors
