#pragma once

#include <string>

#include <CLI/App.hpp>

namespace starling::deploy {

void add_decrypt(CLI::App& program, int& status);
void add_expire(CLI::App& program, int& status);

}  // namespace starling::deploy
