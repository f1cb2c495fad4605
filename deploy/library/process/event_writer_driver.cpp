#include "deploy/library/process/event_writer_driver.hpp"

#include <fcntl.h>
#include <unistd.h>
#include <cerrno>
#include <memory>
#include <mutex>

#include "actors/core/plan/plug_ins.hpp"
#include "deploy/library/process/event_lines.hpp"

namespace starling::deploy {

std::function<void(const run_event&)> event_writer(int descriptor) {
  const int mode = ::fcntl(descriptor, F_GETFL);
  if (descriptor <= STDERR_FILENO || mode < 0 || (mode & O_ACCMODE) == O_RDONLY) {
    throw invalid_swarm("--events",
                        "descriptor " + std::to_string(descriptor) +
                            " cannot take events (accepted: one from 3 on that is open for "
                            "writing, as in `--events 3 3>events.jsonl`)");
  }
  ::fcntl(descriptor, F_SETFD, FD_CLOEXEC);
  return [descriptor, mutex = std::make_shared<std::mutex>()](const run_event& event) {
    const auto line = to_line(event);
    const std::scoped_lock lock(*mutex);
    for (std::string_view rest = line; !rest.empty();) {
      const auto written = ::write(descriptor, rest.data(), rest.size());
      if (written < 0 && errno != EINTR) return;  // the run goes on without its reader
      if (written > 0) rest.remove_prefix(static_cast<std::size_t>(written));
    }
  };
}

}  // namespace starling::deploy
