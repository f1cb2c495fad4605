#pragma once

#include <functional>

#include "actors/system/child_driver.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

/// The path by which another process starts this very program, also after its file was replaced.
std::string this_program();

/// A child that is killed, with all that it has started, when this ends; and by the kernel when the
/// thread that has made it ends.
class bounded_child {
 public:
  /// Throws: std::runtime_error if the program cannot be started.
  explicit bounded_child(const std::vector<std::string>& words);
  ~bounded_child() { process_->kill_group(); }

  /// Passes bytes both ways until `enough`, which is asked four times a second at least, or until
  /// it has ended. False: neither has come about by `deadline`.
  bool talk(messages::time_point deadline, const std::function<bool()>& enough);
  child* operator->() { return process_.get(); }

  std::string out;
  std::string err;  ///< Its last 2,000 bytes.

 private:
  std::unique_ptr<child> process_;
};

}  // namespace starling::actors
