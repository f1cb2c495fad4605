#include "deploy/library/guest_seat_driver.hpp"

#include <fstream>
#include <stdexcept>
#include <utility>

#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/library/state/ticket.hpp"

namespace starling::deploy {

guest_seat::guest_seat(const std::string& ticket) {
  const auto read = ticket_from_word(ticket);
  if (!read) throw std::runtime_error(read.error());
  if (home_.path().empty()) {
    throw std::runtime_error("no folder can be made in " +
                             std::filesystem::temp_directory_path().string());
  }
  std::ofstream(swarm_file()) << read->swarm_file;
  said_.name = read->seat;
  said_.key = (home_.path() / "guest.key").string();
  said_.invitation = actors::capabilities_of(read->permission);
  const auto why = write_key_files(said_.key, read->seeds, false);
  if (!why.empty()) throw std::runtime_error(why);
  if (read->certificate.empty()) return;
  const auto store = [this](const char* name, const std::string& pem) {
    auto path = (home_.path() / name).string();
    if (!(std::ofstream(path) << pem << std::flush))
      throw std::runtime_error(path + " cannot be written");
    return path;
  };
  said_.certificate = store("certificate.pem", read->certificate);
  said_.tls_key = store("tls.key.pem", read->tls_key);
  said_.authority = store("authority.pem", read->authority);
}

host_flags guest_seat::host(host_flags with) const {
  with.name = said_.name;
  with.key = said_.key;
  with.invitation = said_.invitation;
  if (with.certificate.empty() && !said_.certificate.empty()) {
    with.certificate = said_.certificate;
    with.tls_key = said_.tls_key;
    with.authority = said_.authority;
  }
  return with;
}

}  // namespace starling::deploy
