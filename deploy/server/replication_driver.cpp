#include "deploy/server/replication_driver.hpp"

#include <future>
#include <list>

#include <sodium/crypto_box.h>

#include "actors/system/bounded_child_driver.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/report/run_directory.hpp"
#include "deploy/server/api/stamps_driver.hpp"
#include "deploy/server/api/web_client_driver.hpp"
#include "deploy/server/api/web_json.hpp"
#include "deploy/server/api/web_server_driver.hpp"
#include "messages/threads/thread_driver.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy {

namespace {

unsigned char* box_bytes(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

web_json signed_by(const std::string& peer, const char* type, const web_json& document) {
  auto said = verified_json(type, document);
  if (said["signer"] != peer)
    throw http_error(403, "not_approved", std::string("the ") + type + " is not signed by " + peer);
  if (said["expires"] < milliseconds_since_1970())
    throw http_error(403, "expired", std::string("the ") + type + " has expired");
  return said;
}

struct approved_machine {
  std::string peer, address;
  std::string ticket{};  ///< Is kept, so that trying again takes no other seat.
  std::string problem{};

  void put_copy(const replicator::options& wanted, const web_json& list,
                const messages::identity& self) {
    web_client line(address, "", "");
    const auto waiting = signed_by(peer, "standby", parse_object(line.ask({"GET", "/standby"})));
    if (ticket.empty()) {
      actors::bounded_child invite(
          {actors::this_program(), "invite", "--key", wanted.key, "--", wanted.swarm});
      invite.talk(transports::now() + std::chrono::minutes(1), [] { return false; });
      if (invite->ended() != 0) throw std::runtime_error(invite.err);
      ticket = invite.out.substr(0, invite.out.find('\n'));
    }
    const auto key =
        messages::octets_from_hex<messages::agreement_key>(waiting.value("agreement", ""));
    std::string box(ticket.size() + crypto_box_SEALBYTES, '\0');
    if (!key || crypto_box_seal(box_bytes(box), box_bytes(ticket), ticket.size(),
                                messages::sodium_bytes(key->bytes())) != 0)
      throw std::runtime_error("its key is unusable");
    const web_json copy{{"list", list},
                        {"ticket", to_base64(box)},
                        {"expires", milliseconds_since_1970() + statement_milliseconds}};
    line.ask({"POST", "/standby", {}, as_text(signed_json("copy", copy, self))});
  }
};

}  // namespace

std::string approved_list(const std::map<std::string, std::string>& machines, std::size_t hours,
                          const messages::identity& host) {
  return as_text(signed_json(
      "list", {{"machines", machines}, {"expires", milliseconds_since_1970() + 3'600'000 * hours}},
      host));
}

std::string await_copy(const std::string& address, const messages::identity_seeds& own,
                       const std::string& from, const teller& tell) {
  const messages::identity self(own.signing, own.agreement);
  const auto secret = fresh_seeds();  // of this wait: a copy cannot be used in another
  const auto key = messages::agreement_pair(secret.agreement).public_key();
  std::promise<std::string> came;
  const auto show = [&](const auto&...) {
    return json_answer(
        signed_json("standby",
                    {{"agreement", messages::to_hex(key.bytes())},
                     {"expires", milliseconds_since_1970() + statement_milliseconds}},
                    self));
  };
  const auto take = [&](const http_request& asked, const auto&) {
    try {
      const auto copy = signed_by(from, "copy", parse_object(asked.body));
      if (!signed_by(from, "list", copy.at("list"))["machines"].contains(
              messages::to_hex(self.id().bytes())))
        throw http_error(403, "not_approved", "this machine is not on the list");
      auto box = from_base64(copy.value("ticket", "")), ticket = box;
      if (crypto_box_seal_open(box_bytes(ticket), box_bytes(box), box.size(),
                               messages::sodium_bytes(key.bytes()),
                               messages::sodium_bytes(secret.agreement.bytes())) != 0) {
        throw http_error(403, "not_approved", "the copy is for another");
      }
      asked.session->on_close = [&came, ticket] {
        came.set_value(ticket.substr(0, ticket.size() - crypto_box_SEALBYTES));
      };  // once it has its answer
      return http_response{200, "{}\n"};
    } catch (const http_error& why) {
      tell("warning: rejected a copy from " + asked.session->address + ": " +
           (why.status == 403 ? why.what() : why.reason));
      throw;
    } catch (const job_error& why) {
      tell("warning: rejected a copy from " + asked.session->address + ": " +
           (why.fault == actors::job_fault::bad_signature ? why.what()
                                                          : std::string(to_string(why.fault))));
      throw;
    }
  };
  auto ticket = came.get_future();
  // Signatures decide here; nobody has the token.
  web_server door({.address = address, .token = fresh_id(), .requests_per_second = 20});
  door.serve({{"GET", "/standby", show, http_guard::access::anybody, 0},
              {"POST", "/standby", take, http_guard::access::anybody, 3 << 20}});
  tell("waits at " + door.url());
  return ticket.get();
}

replicator::replicator(const options& wanted, const teller& tell) : above_(wanted.above) {
  const auto seeds = read_key_file(wanted.key);
  const auto text = read_whole(wanted.list);
  if (!seeds || !text) throw std::runtime_error(seeds ? text.error() : seeds.error());
  const auto self = std::make_shared<messages::identity>(seeds->signing, seeds->agreement);
  const auto list = parse_object(*text),
             said = signed_by(messages::to_hex(self->id().bytes()), "list", list);
  std::list<approved_machine> left;
  for (const auto& [peer, address] : said.at("machines").items()) left.push_back({peer, address});
  const auto on_failure = [tell](const std::exception_ptr& problem) {
    tell(std::string("warning: no more copies are made: ") + messages::text_of(problem));
    return messages::after_failure::end;
  };
  courier_ = messages::start_thread(on_failure, [=, this](const std::stop_token& stop) mutable {
    for (unsigned tick = 0; !left.empty() && !stop.stop_requested(); ++tick) {
      std::this_thread::sleep_for(std::chrono::milliseconds(100));
      if (!grown_ || tick % 20 != 0) continue;
      left.remove_if([&](approved_machine& one) {
        try {
          if (stop.stop_requested()) return true;
          signed_by(said["signer"], "list", list);  // it may have expired by now
          one.put_copy(wanted, list, *self);
          tell("has put a copy on " + one.address);
          return true;
        } catch (const std::exception& e) {
          if (std::exchange(one.problem, e.what()) != e.what())
            tell("warning: no copy for " + one.address + ": " + e.what());
          return false;
        }
      });
    }
  });
}

}  // namespace starling::deploy
