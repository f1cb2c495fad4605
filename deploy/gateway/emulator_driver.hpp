#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "messages/agent/agent_identity.hpp"
#include "transports/radio/byte_pipe.hpp"

namespace starling::deploy {

/// FOLDER/BOARD/NAME.elf; without a folder, in the build/firmware of the program's clone or of the
/// working folder. Throws: invalid_swarm with `key`, where there is none.
std::filesystem::path find_image(std::filesystem::path folder, const std::string& board,
                                 std::string_view name, const char* key);

/// The command that runs such an image in QEMU, with the serial line on its standard streams.
/// Throws: invalid_swarm if QEMU has no model of the board.
std::vector<std::string> emulator_command(const std::filesystem::path& image);

/// A board in QEMU that has booted. Throws: std::runtime_error where it does not.
std::unique_ptr<transports::byte_pipe> emulate_board(const std::filesystem::path& image,
                                                     const messages::agent_identity& page);

}  // namespace starling::deploy
