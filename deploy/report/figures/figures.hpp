#pragma once

#include "messages/text/number_format.hpp"
#include "messages/text/printable.hpp"

/// The formatting functions that reports and commands use without qualification.
namespace starling::deploy {

using messages::describe;
using messages::fixed;
using messages::grouped;
using messages::measure;
using messages::printable;
using messages::printable_lines;
using messages::scale_for;
using messages::unit_scale;

}  // namespace starling::deploy
