#include "actors/network/peer/peer_core.hpp"

#include <chrono>
#include <utility>
#include <variant>

#include "messages/text/printable.hpp"
#include "messages/types/text_bytes.hpp"
#include "messages/types/timer_table.hpp"

namespace starling::actors {

namespace {

constexpr std::chrono::minutes publication_warning_interval{1};

std::uint64_t incarnation_from(const messages::key_material& entropy) {
  const auto bytes = messages::hkdf_expand(entropy, messages::bytes_of("incarnation"));
  return messages::peer_id::from(bytes.bytes())->prefix();
}

template <class Command>
concept is_content_command = requires(content_exchange& content, Command command) {
  content.apply(command, messages::time_point{});
};

bool counts_as_admitted(session_state state) {
  return state == session_state::admitted || state == session_state::joined;
}

}  // namespace

peer_core::peer_core(peer_options options)
    : options_(std::move(options)),
      entropy_(messages::hkdf_extract(messages::bytes_of("starling/peer entropy/1"),
                                      std::exchange(options_.entropy, {}))),
      topics_(options_, incarnation_from(entropy_)),
      content_(options_) {}

template <class Change>
void peer_core::change_session(session_id id, Change change) {
  const auto found = sessions_.find(id);
  if (found == sessions_.end()) return;
  peer_session& session = found->second;
  const auto before = session.state();
  change(session);
  const auto after = session.state();
  if (after == before) return;

  if (counts_as_admitted(before)) --admitted_;
  if (counts_as_admitted(after)) ++admitted_;
  if (after == session_state::joined) {
    ++statistics_.sessions;
    deadlines_.set(id, session.next_deadline());
    emit(content_.on_joined(id, *session.peer(), now_.steady));
  } else if (after == session_state::closed) {
    sessions_.erase(found);
    deadlines_.erase(id);
    if (before != session_state::joined) return;
    --statistics_.sessions;
    emit(content_.on_left(id, now_.steady));
  }
}

peer_effects peer_core::attach(session_id session, const link_terms& terms, peer_time now) {
  now_ = now;
  // Strangers must not be able to crowd out links that are already authorised.
  if (!terms.role && statistics().handshakes >= options_.handshakes_max) {
    const close_cause cause{close_reason::too_many_sessions,
                            std::to_string(options_.handshakes_max) + " handshakes are under way"};
    out_.emplace_back(close_link{session, cause});
    out_.emplace_back(peer_rejected{session, std::nullopt, cause});
    return finish();
  }
  // The entropy is replaced at each use, so a later leak does not reveal earlier links' keys.
  const auto seed = messages::hkdf_expand(entropy_, messages::bytes_of("link"));
  entropy_ = messages::hkdf_expand(entropy_, messages::bytes_of("next"));
  const auto added = sessions_.try_emplace(session, session, terms,
                                           messages::agreement_seed(seed.bytes()), context(), out_);
  deadlines_.set(session, added.first->second.next_deadline());
  return finish();
}

peer_effects peer_core::receive(session_id session, std::vector<std::byte> frame, peer_time now) {
  now_ = now;
  ++statistics_.frames_received;
  statistics_.bytes_received += frame.size();
  session_input input;
  change_session(session, [&](peer_session& open) {
    input = open.receive(std::move(frame), context(), out_);
  });
  if (auto* message = std::get_if<message_received>(&input)) {
    out_.emplace_back(std::move(*message));
  } else if (const auto* control = std::get_if<messages::peer_control>(&input)) {
    if (const auto* publication = std::get_if<messages::peer_publication>(control)) {
      on_publication(session, *publication);
    } else {
      emit(content_.receive(session, *control, now.steady));
    }
  } else if (std::holds_alternative<frame_badly_signed>(input)) {
    apply(ban_peer{*sessions_.at(session).peer(), "it sent an envelope with a bad signature"});
  } else if (std::holds_alternative<frame_dropped>(input)) {
    ++statistics_.frames_dropped;
  }
  return finish();
}

peer_effects peer_core::detach(session_id session, std::string detail, peer_time now) {
  now_ = now;
  if (detail.empty()) detail = "the connection was closed";
  close(session, {close_reason::link_closed, std::move(detail)});
  return finish();
}

peer_effects peer_core::step(peer_command command, peer_time now) {
  now_ = now;
  std::visit(
      [this](auto& one) {
        if constexpr (is_content_command<decltype(one)>) {
          emit(content_.apply(one, now_.steady));
        } else {
          apply(one);
        }
      },
      command);
  return finish();
}

peer_effects peer_core::advance(peer_time now) {
  now_ = now;
  while (const auto id = deadlines_.pop_due(now.steady)) {
    change_session(*id, [&](peer_session& session) {
      session.advance(context(), out_);
      deadlines_.set(*id, session.next_deadline());
    });
  }
  emit(content_.advance(now.steady));
  return finish();
}

peer_effects peer_core::stop(peer_time now) {
  now_ = now;
  while (!sessions_.empty()) {
    close(sessions_.begin()->first, {close_reason::disconnected, "the peer has stopped"});
  }
  return finish();
}

std::optional<messages::time_point> peer_core::next_deadline() const {
  return messages::earlier(deadlines_.next(), content_.next_deadline());
}

peer_statistics peer_core::statistics() const {
  auto all = statistics_;
  all.handshakes = sessions_.size() - all.sessions;
  all.cached_bytes = content_.cache().bytes().value;
  all.cached_items = content_.cache().items();
  return all;
}

void peer_core::apply(const send_message& command) {
  if (!check_payload(command.payload.size())) return;
  if (auto* session = find_joined(command.session)) {
    session->send_application(command.payload, now_.steady, out_);
  } else {
    ++statistics_.messages_dropped;
  }
}

void peer_core::apply(publish_message& command) {
  if (!check_topic(command.topic) || !check_payload(command.payload.size())) return;
  broadcast(
      topics_.publish(std::move(command.topic), std::move(command.payload), now_.wall_seconds()),
      std::nullopt);
}

void peer_core::apply(subscribe_topic& command) {
  if (check_topic(command.topic)) topics_.subscribe(std::move(command.topic));
}

void peer_core::apply(const unsubscribe_topic& command) {
  topics_.unsubscribe(command.topic);
}

void peer_core::apply(const ban_peer& command) {
  if (bans_.contains(command.peer)) return;
  const auto reason = messages::printable(command.reason.substr(0, close_detail_max));
  const bool has_room = bans_.size() < peer_bans_max;
  bans_.emplace(command.peer, reason);
  if (has_room) out_.emplace_back(peer_banned{command.peer, reason});
  close_banned_sessions();
  if (has_room) return;
  bans_.erase(command.peer);
  out_.emplace_back(peer_warning{"peer " + messages::to_hex(command.peer.bytes()) +
                                 " was disconnected but not banned, because " +
                                 std::to_string(bans_.size()) + " peers already are"});
}

void peer_core::apply(replace_bans& command) {
  bans_ = std::move(command.bans);
  close_banned_sessions();
}

void peer_core::apply(const disconnect_session& command) {
  close(command.session,
        {command.reason, command.detail.empty() ? "the session was ended" : command.detail});
}

void peer_core::close(session_id id, const close_cause& cause) {
  change_session(id, [&](peer_session& session) { session.close(cause, now_.steady, out_); });
}

void peer_core::close_banned_sessions() {
  std::vector<std::pair<session_id, messages::peer_id>> banned;
  for (const auto& [id, session] : sessions_) {
    if (session.peer() && bans_.contains(*session.peer())) banned.emplace_back(id, *session.peer());
  }
  for (const auto& [id, peer] : banned) close(id, ban_cause(peer, bans_.at(peer)));
}

void peer_core::on_publication(session_id from, const messages::peer_publication& publication) {
  const auto author = messages::peer_id_of(publication.author);
  switch (topics_.accept(publication, bans_, now_.wall_seconds())) {
    case publication_verdict::fresh:
      if (topics_.is_subscribed(publication.topic)) {
        out_.emplace_back(publication_received{publication.topic, author, publication.payload});
      }
      if (options_.forwards_publications) broadcast(publication, from);
      break;
    case publication_verdict::duplicate:
      break;
    case publication_verdict::malformed:
      ++statistics_.frames_dropped;
      break;
    case publication_verdict::bad_signature:
      apply(ban_peer{*sessions_.at(from).peer(), "it sent a publication with a bad signature"});
      break;
    case publication_verdict::banned_author:
      ++statistics_.publications_dropped;
      break;
    case publication_verdict::out_of_time:
      drop_publication(author, "it is dated " + utc_time_text(publication.time_seconds) +
                                   " and this machine's clock shows " +
                                   utc_time_text(now_.wall_seconds()) + "; check both clocks");
      break;
    case publication_verdict::too_many_authors:
      drop_publication(author, std::to_string(publication_authors_max) + " others are publishing");
      break;
  }
}

void peer_core::drop_publication(const messages::peer_id& author, const std::string& reason) {
  ++statistics_.publications_dropped;
  if (now_.steady < next_publication_warning_) return;
  next_publication_warning_ = now_.steady + publication_warning_interval;
  out_.emplace_back(peer_warning{"a publication of peer " + messages::to_hex(author.bytes()) +
                                 " was dropped: " + reason});
}

void peer_core::broadcast(const messages::peer_control& control, std::optional<session_id> except) {
  for (auto& [id, session] : sessions_) {
    if (id == except || session.state() != session_state::joined) continue;
    session.send_control(control, now_.steady, out_);
  }
}

void peer_core::emit(content_effects effects) {
  for (const auto& [id, control] : effects.sends) {
    if (auto* session = find_joined(id)) session->send_control(control, now_.steady, out_);
  }
  for (auto& event : effects.events) out_.emplace_back(std::move(event));
}

bool peer_core::check_topic(const std::string& topic) {
  if (is_peer_name(topic)) return true;
  out_.emplace_back(peer_warning{"a topic must be 1 to " + std::to_string(peer_name_max) +
                                 " bytes of printable text"});
  return false;
}

bool peer_core::check_payload(std::size_t size) {
  if (size <= peer_message_max) return true;
  out_.emplace_back(peer_warning{"a message of " + std::to_string(size) +
                                 " bytes was not sent: the limit is " +
                                 std::to_string(peer_message_max) + "; send it as content"});
  return false;
}

peer_session* peer_core::find_joined(session_id id) {
  const auto found = sessions_.find(id);
  const bool joined = found != sessions_.end() && found->second.state() == session_state::joined;
  return joined ? &found->second : nullptr;
}

session_context peer_core::context() const {
  return {options_, bans_, now_, admitted_ < options_.sessions_max};
}

peer_effects peer_core::finish() {
  for (const auto& effect : out_) {
    if (const auto* frame = std::get_if<write_frame>(&effect)) {
      ++statistics_.frames_sent;
      statistics_.bytes_sent += frame->bytes.size();
    }
  }
  return std::exchange(out_, {});
}

}  // namespace starling::actors
