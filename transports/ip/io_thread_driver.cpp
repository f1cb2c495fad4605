#include "transports/ip/io_thread_driver.hpp"

#include <openssl/crypto.h>
#include <pthread.h>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>

#include <algorithm>
#include <cctype>
#include <cstdio>
#include <future>
#include <mutex>
#include <optional>

#include "messages/threads/thread_driver.hpp"

namespace starling::transports {

namespace {

/// The I/O thread may still be closing TLS connections while the process exits, so OpenSSL must not
/// free its state then. Only the first initialisation decides that, hence before `main`.
[[maybe_unused]] const int openssl_outlives_main =
    OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr);

/// Never destroyed: channels may outlive every static object.
struct running_context {
  boost::asio::io_context context{1};
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work =
      boost::asio::make_work_guard(context);

  running_context() {
    // The other connections go on. The one whose step is lost closes when it is found silent.
    const auto on_failure = [](const std::exception_ptr& problem) {
      std::fprintf(stderr, "starling: a connection has failed: %s\n", messages::text_of(problem));
      return messages::after_failure::restart;
    };
    messages::start_process_thread(on_failure, [this] { context.run(); });
  }
};

struct lazy_context {
  std::once_flag started;
  std::optional<running_context> running;
};

/// Whether who writes so means loopback: an address, or one of the names that it has everywhere.
bool means_this_machine(std::string host) {
  boost::system::error_code no_literal;
  boost::asio::ip::make_address(host, no_literal);
  if (!no_literal) return true;
  std::ranges::transform(host, host.begin(), [](unsigned char c) { return std::tolower(c); });
  return host == "localhost" || host.ends_with(".localhost") || host == "localhost.localdomain" ||
         host == "ip6-localhost" || host == "ip6-loopback";
}

}  // namespace

boost::asio::io_context& io_thread() {
  static lazy_context* one = [] {
    // A forked child has none of its parent's threads, so it needs a context of its own.
    pthread_atfork(nullptr, nullptr, [] { one = new lazy_context; });
    return new lazy_context;
  }();
  std::call_once(one->started, [] { one->running.emplace(); });
  return one->running->context;
}

void do_on_io_thread(const std::function<void()>& what) {
  auto& context = io_thread();
  if (context.get_executor().running_in_this_thread()) return what();
  std::promise<void> done;
  messages::first_failure failure;
  boost::asio::post(context, [&] {
    try {
      what();
    } catch (const std::exception&) {
      failure.record(std::current_exception());
    }
    done.set_value();
  });
  done.get_future().wait();
  failure.rethrow_if_any();
}

messages::result<boost::asio::ip::address, std::string> address_of(const endpoint& at) {
  boost::system::error_code error;
  const auto literal = boost::asio::ip::make_address(at.host, error);
  if (!error) return literal;
  boost::asio::io_context context;
  boost::asio::ip::tcp::resolver resolver(context);
  const auto found = resolver.resolve(at.host, "", error);
  if (error || found.empty()) {
    return messages::failure<std::string>{to_string(at) + ": " + at.host +
                                          " is not an address of this host: " + error.message()};
  }
  return found.begin()->endpoint().address();
}

messages::result<boost::asio::ip::address, std::string> listening_address(const endpoint& at) {
  const auto found = address_of(at);
  if (!found || !found->is_loopback() || means_this_machine(at.host)) return found;
  if (found->is_v6()) return boost::asio::ip::address(boost::asio::ip::address_v6::any());
  return boost::asio::ip::address(boost::asio::ip::address_v4::any());
}

std::string shadowed_by(const endpoint& at) {
  if (at.host.empty() || means_this_machine(at.host)) return {};
  const auto found = address_of(at);
  return found && found->is_loopback() ? found->to_string() : std::string();
}

}  // namespace starling::transports
