#include "deploy/python/run/run_errors_driver.hpp"

#include <utility>

namespace starling::python {

trouble::call::call(trouble& owner) : owner_(owner) {
  owner_.threads_in_calls_.insert(PyThread_get_thread_ident());
}

trouble::call::~call() {
  owner_.threads_in_calls_.erase(PyThread_get_thread_ident());
}

void trouble::keep() {
  const std::lock_guard lock(mutex_);
  if (!stop_) first_ = std::current_exception();
  stop_ = true;
}

void trouble::rethrow() {
  const std::lock_guard lock(mutex_);
  if (first_) std::rethrow_exception(std::exchange(first_, nullptr));
}

void trouble::interrupt_calls() {
  for (const auto thread : threads_in_calls_) {
    PyThreadState_SetAsyncExc(thread, PyExc_KeyboardInterrupt);
  }
}

}  // namespace starling::python
