#pragma once

#include <functional>
#include <memory>
#include <string>

#include "messages/types/result.hpp"
#include "transports/radio/byte_pipe.hpp"

namespace starling::transports {

/// "/dev/ttyUSB0" (8N1 at `baud`, locked), "tcp://HOST:PORT" or "unix:PATH". A line that is not
/// there yet, or breaks, is opened again at the next write; nothing waits. `on_problem` gets
/// the cause, once until the line has carried bytes again.
///
/// Errors: a sentence, where the text is none of these, or the terminal cannot be opened, is in
///         use, or does not support the speed.
messages::result<std::unique_ptr<byte_pipe>, std::string> open_serial(
    const std::string& port, std::size_t baud = 115'200,
    std::function<void(const std::string&)> on_problem = {});

}  // namespace starling::transports
