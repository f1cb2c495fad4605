#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/datasets/array/stored_array.hpp"
#include "optimizers/datasets/zip/zip_archive.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

inline constexpr std::size_t npy_header_bytes_max = 65'536;
inline constexpr std::size_t npy_dimensions_max = 8;
/// Of a word, in an array of text.
inline constexpr std::size_t npy_letters_max = 256;

/// Reads a .npy file of version 1, 2 or 3, plain or gzipped: integers, truth values and reals of
/// any size up to 64 bits, or text, in either byte order and C or Fortran order. Numbers become the
/// nearest 32-bit floats.
messages::result<stored_array, data_error> read_npy(const std::filesystem::path& path,
                                                    array_values accepted = array_values::finite);
/// The same from an archive.
messages::result<stored_array, data_error> read_npy(zip_member& from,
                                                    array_values accepted = array_values::finite);

/// Inputs and labels of two files; see `examples_of`.
messages::result<data_split, data_error> load_npy(const starling::dataset::npy& options,
                                                  std::uint64_t seed);

}  // namespace starling::optimizers
