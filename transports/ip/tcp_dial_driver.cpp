#include "transports/ip/tcp_dial_driver.hpp"

#include <utility>  // before Asio, which uses std::exchange without it

#include <array>

#include <boost/asio/connect.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>

#include "transports/ip/io_thread_driver.hpp"

namespace starling::transports {

using boost::asio::ip::tcp;
using boost::system::error_code;

/// All on the I/O thread.
class tcp_dial::attempt : public std::enable_shared_from_this<attempt> {
 public:
  explicit attempt(std::function<void(std::string)> told) : told_(std::move(told)) {}

  void start(const std::string& host, std::uint16_t port, messages::duration patience) {
    error_code named;
    const auto number = boost::asio::ip::make_address(host, named);
    if (!named) return connect(std::array{tcp::endpoint(number, port)}, patience);
    resolver_.async_resolve(host, std::to_string(port),
                            [me = shared_from_this(), patience](
                                error_code error, const tcp::resolver::results_type& found) {
                              if (error) return me->end(error.message());
                              me->connect(found, patience);
                            });
  }

  int take() {
    error_code gone;
    const int socket = socket_.release(gone);
    return gone ? -1 : socket;
  }

  void forget() {
    told_ = nullptr;
    end("the connection attempt was cancelled");
  }

 private:
  void end(std::string why) {
    const auto told = std::exchange(told_, nullptr);
    error_code ignored;
    timer_.cancel();
    resolver_.cancel();
    if (!why.empty()) socket_.close(ignored);
    if (told) told(std::move(why));
  }

  template <class Endpoints>
  void connect(const Endpoints& to, messages::duration patience) {
    if (!told_) return;
    timer_.expires_after(patience);
    timer_.async_wait([me = shared_from_this()](error_code stopped) {
      if (!stopped && me->told_) me->end("no answer in time");
    });
    const auto connected = [me = shared_from_this()](error_code failed, const tcp::endpoint&) {
      me->end(failed ? failed.message() : std::string());
    };
    boost::asio::async_connect(socket_, to, connected);
  }

  std::function<void(std::string)> told_;  // null: it is over
  boost::asio::steady_timer timer_{io_thread()};
  tcp::resolver resolver_{io_thread()};
  tcp::socket socket_{io_thread()};
};

tcp_dial::tcp_dial(const std::string& host, std::uint16_t port, messages::duration patience,
                   std::function<void(std::string why)> told)
    : attempt_(std::make_shared<attempt>(std::move(told))) {
  do_on_io_thread([&] { attempt_->start(host, port, patience); });
}

int tcp_dial::take() {
  int socket = -1;
  do_on_io_thread([&] { socket = attempt_->take(); });
  return socket;
}

tcp_dial::~tcp_dial() {
  do_on_io_thread([&] { attempt_->forget(); });
}

}  // namespace starling::transports
