#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/options.hpp"

namespace starling::optimizers {

/// The files of a folder for each class.
struct picture_class {
  std::string name;  ///< The folder's.
  std::vector<std::filesystem::path> files;
};
struct picture_folder {
  std::vector<picture_class> train;
  std::vector<picture_class> test;     ///< Empty where no folder is for that.
  std::vector<std::string> folders{};  ///< The names of the training folders, empty ones too.
};

/// Looks for a folder for each class, below `place` itself or its folders train and test; one more
/// folder around them all does not matter.
///
/// Files in the order of their names; what the system or an editor left beside them is left out.
/// Errors: data_error that says what belongs there, unless there are two classes or more.
messages::result<picture_folder, data_error> find_pictures(const std::filesystem::path& place,
                                                           std::size_t classes_min = 2);

/// Pictures that somebody asks about: one file; a folder for each class, of its test folders where
/// it has some; or all files of a folder, as one class without a name. None: there are no pictures.
std::vector<picture_class> pictures_at(const std::filesystem::path& place);

/// Pictures as they were read, a target being the number of its class.
struct read_pictures {
  dataset examples;                          ///< Pixels from 0 to 255.
  std::vector<std::filesystem::path> files;  ///< Of each example.
  std::string remark;                        ///< Which could not be read; empty: all could.
};
/// Errors: data_error where a class has none that can be read.
messages::result<read_pictures, data_error> read_classes(const std::vector<picture_class>& classes,
                                                         std::size_t side, bool colour);

/// Reads PNG and JPEG files, by what they hold and not by their names, and brings all to one size.
///
/// Files that cannot be read are left out, and named in the remarks.
/// `classes_min`: 1 for a site, since other sites may have the other classes.
/// Errors: data_error where a class has none that can be.
messages::result<data_split, data_error> load_pictures(const starling::dataset::pictures& options,
                                                       std::uint64_t seed,
                                                       std::size_t classes_min = 2);

}  // namespace starling::optimizers
