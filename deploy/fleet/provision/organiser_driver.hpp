#pragma once

#include <optional>
#include <string>

#include "actors/network/membership/host_lists.hpp"
#include "deploy/fleet/fleet_file.hpp"
#include "deploy/fleet/provision/provision_driver.hpp"
#include "messages/security/files/key_text.hpp"
#include "messages/types/result.hpp"

namespace starling::deploy {

/// The signed host lists that an output folder is to have.
struct organiser_files {
  std::optional<messages::identity_seeds> new_key{};  ///< None if the folder's key stays.
  std::string content{};                              ///< Of `actors::host_lists_file`.
  std::optional<actors::host_list> new_list{};        ///< None if the hosts have not changed.
};

/// Appends the hosts of `f`, which all have their peer ids, to the lists in the output folder
/// unless they are the latest list. It writes nothing.
///
/// Errors: the organiser's key or the lists are missing, unreadable or do not belong together; a
///         forced removal that removes nobody; a limit of the format.
messages::result<organiser_files, provision_fault> prepare_organiser_files(
    const fleet& f, const provision_wishes& wishes);

}  // namespace starling::deploy
