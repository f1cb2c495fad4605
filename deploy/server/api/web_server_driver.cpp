#include "deploy/server/api/web_server_driver.hpp"

#include <netdb.h>
#include <unistd.h>

#include "deploy/server/api/web_json.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy {

namespace {

/// Host and port in digits, by `getsockname` or `getpeername`.
std::pair<std::string, std::string> end_of(const actors::descriptor& socket,
                                           decltype(::getsockname) ask) {
  sockaddr_storage at{};
  socklen_t size = sizeof at;
  char host[NI_MAXHOST]{}, port[NI_MAXSERV]{};
  ask(socket.number(), reinterpret_cast<sockaddr*>(&at), &size);
  ::getnameinfo(reinterpret_cast<sockaddr*>(&at), size, host, sizeof host, port, sizeof port,
                NI_NUMERICHOST | NI_NUMERICSERV);
  return {host, port};
}

}  // namespace

web_server::web_server(const web_options& options)
    : door_(web_socket(options.address, true)),
      guard_(options.token, static_cast<double>(options.requests_per_second)) {
  if (options.token.empty() && !names_loopback(options.address))
    throw std::runtime_error(options.address +
                             ": beyond loopback a token is needed (--token-file)");
  if (!options.certificate.empty() || !options.tls_key.empty())
    tls_ = tls_for_server(options.certificate, options.tls_key);
  url_ = (tls_ ? "https://" : "http://") +
         options.address.substr(0, options.address.rfind(':') + 1) +
         end_of(door_, ::getsockname).second;
}

web_server::~web_server() {
  std::unique_lock lock(mutex_);
  ending_ = true;
  changed_.notify_all();
  ::shutdown(door_.number(), SHUT_RDWR);
  for (const auto& one : guests_) ::shutdown(one.socket.number(), SHUT_RDWR);
  changed_.wait(lock, [this] { return guests_.empty(); });
  lock.unlock();
  if (doorman_.joinable()) doorman_.join();
}

void web_server::serve(std::vector<web_route> routes) {
  routes_ = std::move(routes);
  doorman_ = std::thread([this] {
    while (!ends_within({})) accept();
  });
}

bool web_server::ends_within(std::chrono::milliseconds time) {
  std::unique_lock lock(mutex_);
  return changed_.wait_for(lock, time, [this] { return ending_; });
}

void web_server::accept() {
  static const auto guests_max =
      static_cast<std::size_t>(std::min(2048L, ::sysconf(_SC_OPEN_MAX) / 2));
  actors::descriptor socket(::accept4(door_.number(), nullptr, nullptr, SOCK_CLOEXEC));
  if (!socket.open()) return static_cast<void>(ends_within(std::chrono::milliseconds(50)));
  std::unique_lock lock(mutex_);
  const auto has_room = [this] { return guests_.size() < guests_max; };
  if (!has_room()) {
    ++refused_["too_many"];
    const auto stranger = std::ranges::find(guests_, false, &guest::known);
    if (stranger == guests_.end()) return;
    ::shutdown(stranger->socket.number(), SHUT_RDWR);
  }
  if (!changed_.wait_for(lock, std::chrono::seconds(1), has_room) || ending_) return;
  const auto who =
      guests_.insert(guests_.end(), {{end_of(socket, ::getpeername).first}, std::move(socket)});
  try {
    std::thread([this, who] { attend(who); }).detach();
  } catch (const std::system_error&) {
    ++refused_["too_many"];
    guests_.erase(who);
  }
}

void web_server::attend(std::list<guest>::iterator who) {
  try {
    try {
      web_line line(who->socket.number(), tls_);
      while (answer_one(line, *who)) {
      }
      line.see_off();
    } catch (const line_broken&) {
      if (who->on_gone && !ends_within({})) who->on_gone();
    }
  } catch (const std::exception& e) {
    refuse({500, "failed", e.what()});
  }
  std::unique_lock lock(mutex_);
  body_bytes_ -= who->body_bytes;
  guests_.erase(who);
  std::notify_all_at_thread_exit(changed_, std::move(lock));
}

const web_route& web_server::admit(const web_request& head, std::size_t body_bytes, guest& who) {
  const web_route* found = nullptr;
  std::string methods;
  for (const auto& route : routes_) {
    const std::string_view path = route.path;
    if (path.ends_with('*') ? !head.path.starts_with(path.substr(0, path.size() - 1))
                            : head.path != path)
      continue;
    methods += ' ' + route.method;
    if (route.method == (head.method == "HEAD" ? "GET" : head.method)) found = &route;
  }
  const std::scoped_lock lock(mutex_);
  guard_.admit(head, found != nullptr ? found->access : web_guard::access::token,
               transports::now());
  if (methods.empty())
    throw web_refusal(404, "not_found", "nothing is served there; see /openapi.json");
  if (found == nullptr)
    throw web_refusal(405, "wrong_method", "not by that method (accepted:" + methods + ')');
  who.known = who.known || found->access != web_guard::access::anybody;
  // Chunks may come to any length, which is granted only to those who have the token.
  if (body_bytes > found->body_bytes_max &&
      !(who.known && head.fields.contains("transfer-encoding"))) {
    throw web_refusal(
        413, "too_large",
        "a body has at most " + std::to_string(found->body_bytes_max) + " bytes here");
  }
  if (body_bytes > 65'536 && body_bytes_ + body_bytes > 256 << 20)
    throw web_refusal(429, "busy", "too many bytes are on their way here");
  body_bytes_ += who.body_bytes = body_bytes;
  return *found;
}

/// False: it was the last.
bool web_server::answer_one(web_line& line, guest& who) {
  web_request asked;
  web_answer answer;
  try {
    const web_route* route = nullptr;
    asked = line.read_request([&](web_request& head, std::size_t body_bytes) {
      head.visit = &who;
      route = &admit(head, body_bytes, who);
    });
    answer = route->answer(
        asked, route->path.ends_with('*') ? asked.path.substr(route->path.size() - 1) : "");
  } catch (const line_broken&) {
    throw;
  } catch (const web_refusal& why) {
    answer = refuse(why);
  } catch (const web_json::exception& e) {
    answer = refuse({400, "invalid", std::strchr(e.what(), ' ') + 1});
  } catch (const std::exception& e) {
    answer = refuse({500, "failed", e.what()});
  }
  {
    const std::scoped_lock lock(mutex_);
    body_bytes_ -= std::exchange(who.body_bytes, 0);
  }
  const bool last = asked.field("connection") != "keep-alive" || answer.stream;
  line.write(answer, last, asked.method != "HEAD");
  for (bool more = answer.stream && asked.method != "HEAD"; more;
       more = !ends_within(std::chrono::milliseconds(500)))
    line.write(answer.stream());
  return !last;
}

web_answer web_server::refuse(const web_refusal& why) {
  auto answer = json_answer({{"error", why.reason}, {"message", why.what()}}, why.status);
  if (why.status == 401) answer.fields = "WWW-Authenticate: Bearer\r\n";
  if (why.status == 429) answer.fields = "Retry-After: 1\r\n";
  const std::scoped_lock lock(mutex_);
  ++refused_[why.reason];
  return answer;
}

std::map<std::string, std::uint64_t> web_server::refused_by_reason() const {
  const std::scoped_lock lock(mutex_);
  return refused_;
}

}  // namespace starling::deploy
