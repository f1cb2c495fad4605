#include "actors/system/network_storage_driver.hpp"

#include <sys/vfs.h>

#include <array>
#include <cstdint>
#include <utility>

namespace starling::actors {

std::string network_storage_warning(const std::filesystem::path& folder) {
  // The numbers of statfs(2).
  constexpr auto network_types =
      std::to_array<std::pair<std::uint32_t, const char*>>({{0x6969, "NFS"},
                                                            {0x517b, "SMB"},
                                                            {0xfe534d42, "SMB"},
                                                            {0xff534d42, "CIFS"},
                                                            {0x00c36400, "CephFS"},
                                                            {0x5346414f, "AFS"},
                                                            {0x01021997, "9P"},
                                                            {0x0bd00bd0, "Lustre"},
                                                            {0x47504653, "GPFS"}});
  struct statfs found {};
  if (::statfs(folder.c_str(), &found) != 0) return {};
  for (const auto& [type, name] : network_types) {
    if (type == static_cast<std::uint32_t>(found.f_type))
      return folder.string() + " is on " + name +
             ", where a database can be damaged if another machine opens it, also for a backup; "
             "use a local disk";
  }
  return {};
}

}  // namespace starling::actors
