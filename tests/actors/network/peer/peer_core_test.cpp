#include "actors/network/peer/peer_core.hpp"

#include <malloc.h>

#include <doctest/doctest.h>

#include "tests/actors/network/peer/scripted_peer.hpp"

using namespace starling;
using namespace starling::actors;
using namespace peer_testing;
using namespace std::chrono_literals;

TEST_CASE("a bad signature on its own link bans a peer, closes all its links and keeps it out") {
  peer_core core(options_of(1));
  scripted_peer liar(core, {1}, 2);
  scripted_peer same_key(core, {2}, 2);
  scripted_peer bystander(core, {3}, 3);
  for (auto* remote : {&liar, &same_key, &bystander}) remote->join();
  CHECK(core.statistics().sessions == 3);

  liar.inject(liar.seal_with_bad_signature(id_of(2)));
  CHECK(events_in<peer_banned>(liar.events).at(0).peer == id_of(2));
  CHECK(events_in<peer_left>(liar.events).size() == 2);
  CHECK(std::get<messages::peer_goodbye>(liar.received.back())
            .detail.ends_with("is banned: it sent an envelope with a bad signature"));
  CHECK(core.statistics().sessions == 1);

  scripted_peer again(core, {4}, 2);
  again.join();
  CHECK(events_in<peer_rejected>(again.events).at(0).cause.reason == close_reason::banned);
}

TEST_CASE("a stranger's bad signature ends its link and fills no ban list") {
  peer_core core(options_of(1));
  scripted_peer stranger(core, {1}, 2, {});
  stranger.inject(stranger.seal_with_bad_signature(id_of(2)));
  REQUIRE(stranger.events.size() == 1);
  CHECK(std::get<peer_rejected>(stranger.events[0]).cause.reason == close_reason::protocol_error);
}

TEST_CASE("forged and replayed frames in another's name are counted and ban nobody") {
  peer_core core(options_of(1));
  scripted_peer victim(core, {1}, 2);
  scripted_peer forger(core, {2}, 3);
  victim.join();
  forger.join();
  victim.events.clear();
  forger.events.clear();
  const auto genuine = victim.seal(link_payload::application, text_frame("pay"), true);
  auto altered = genuine;
  altered.back() ^= std::byte{1};

  // On the forger's link, and on the victim's own, as from someone on the path.
  for (auto* path : {&forger, &victim}) {
    path->inject(forger.seal_with_bad_signature(id_of(2)));
    path->inject(altered);
    path->inject(hello_frame(victim.options, forger.options.identity->agreement().public_key()));
  }
  forger.inject(genuine);
  victim.inject(genuine);
  victim.inject(genuine);

  CHECK(forger.events.empty());
  REQUIRE(victim.events.size() == 1);
  CHECK(std::get<message_received>(victim.events[0]).payload == text_frame("pay"));
  CHECK(core.statistics().frames_dropped == 8);
  CHECK(core.statistics().sessions == 2);
}

TEST_CASE("a whole recorded handshake, replayed on a new link, proves nothing and bans nobody") {
  peer_network network;
  add_peers(network, 3);
  std::vector<raw_frame> recorded;
  network.tap = [&](std::size_t from, const raw_frame& bytes) {
    if (from == 1) recorded.push_back(bytes);
    return from != 2;
  };
  network.connect(0, 1);
  network.run(1s);
  const auto replayed = network.connect(0, 2);
  for (const auto& bytes : std::vector(recorded)) network.inject(0, replayed, bytes);
  network.run(21s);
  CHECK(network.events<peer_joined>(0).size() == 1);
  CHECK_FALSE(network.events<peer_rejected>(0).at(0).peer);
  CHECK(network.events<peer_banned>(0).empty());
  CHECK(network.statistics(0).sessions == 1);
}

TEST_CASE("a publication with a forged author bans the peer that sent it, not the author") {
  peer_core core(options_of(1));
  scripted_peer victim(core, {1}, 2);
  scripted_peer forger(core, {2}, 3);
  victim.join();
  forger.join();
  victim.take(core.step(subscribe_topic{"news"}, time_at({})));
  const auto now = time_at({}).wall_seconds();
  auto forged = topic_table(forger.options, 1).publish("news", text_payload("lie"), now);
  forged.author = victim.options.identity->signing().public_key();
  const auto effects = core.receive({2}, forger.seal(forged), time_at({}));
  const auto heard = victim.received.size();
  victim.take(effects);

  const auto bans = events_in<peer_banned>(victim.events);
  REQUIRE(bans.size() == 1);
  CHECK(bans[0].peer == id_of(3));
  CHECK(victim.received.size() == heard);
  victim.send(topic_table(victim.options, 1).publish("news", text_payload("truth"), now));
  const auto delivered = events_in<publication_received>(victim.events);
  REQUIRE(delivered.size() == 1);
  CHECK((delivered[0].payload == text_payload("truth")));
}

TEST_CASE("a publication crosses a graph with cycles and reaches each subscriber once") {
  peer_network network;
  add_peers(network, 5);
  auto leaf = options_of(6);
  leaf.forwards_publications = false;
  network.add(leaf);
  network.add(options_of(7));
  const link_setup setup{.emulate = {.duplicate = 0.5, .latency = 5ms}};
  for (std::size_t peer = 0; peer < 5; ++peer) network.connect(peer, (peer + 1) % 5, setup);
  network.connect(3, 5, setup);
  network.connect(5, 6, setup);
  for (std::size_t peer = 0; peer < 7; ++peer) network.command(peer, subscribe_topic{"news"});
  network.command(1, unsubscribe_topic{"news"});
  network.run(1s);
  network.command(0, publish_message{"news", text_payload("rain")});
  network.command(0, publish_message{"sport", text_payload("goal")});
  network.run(1s);
  std::vector<std::size_t> counts;
  for (std::size_t peer = 0; peer < 7; ++peer) {
    counts.push_back(network.events<publication_received>(peer).size());
  }
  CHECK(counts == std::vector<std::size_t>{0, 0, 1, 1, 1, 1, 0});
  CHECK(network.events<publication_received>(5).at(0).author == id_of(1));
}

TEST_CASE("publications from a clock that is far off are dropped with one warning") {
  peer_network network;
  add_peers(network, 2);
  network.peers[1].clock_offset = 1h;
  network.connect(0, 1);
  network.command(0, subscribe_topic{"news"});
  network.run(1s);
  for (int n = 0; n < 3; ++n) network.command(1, publish_message{"news", text_payload("rain")});
  network.run(1s);
  CHECK(network.statistics(0).publications_dropped == 3);
  const auto warnings = network.events<peer_warning>(0);
  REQUIRE(warnings.size() == 1);
  CHECK(warnings[0].text.ends_with(
      "it is dated 2030-01-01 01:00:01 UTC and this machine's clock shows 2030-01-01 00:00:01 UTC; "
      "check both clocks"));
}

TEST_CASE("replacing the bans closes the sessions of those added and admits those removed") {
  peer_network network;
  add_peers(network, 3);
  network.command(0, ban_peer{id_of(2), "lied"});
  network.connect(0, 1);
  network.connect(0, 2);
  network.run(1s);
  CHECK(network.events<peer_rejected>(1).at(0).cause.detail.ends_with("is banned: lied"));
  network.command(0, replace_bans{{{id_of(3), "stolen"}}});
  network.connect(0, 1);
  network.run(1s);
  CHECK(network.events<peer_left>(2).at(0).cause.reason == close_reason::banned);
  CHECK(network.statistics(1).sessions == 1);
}

TEST_CASE("with a full ban list a peer is still disconnected, and the user is warned") {
  peer_core core(options_of(1));
  scripted_peer liar(core, {1}, 2);
  liar.join();
  replace_bans full;
  messages::random_source random(1);
  while (full.bans.size() < peer_bans_max) {
    full.bans[*messages::peer_id::from(support::noise(messages::peer_id::size, random))];
  }
  liar.take(core.step(std::move(full), time_at({})));
  liar.inject(liar.seal_with_bad_signature(id_of(2)));
  CHECK(events_in<peer_banned>(liar.events).empty());
  CHECK(events_in<peer_left>(liar.events).size() == 1);
  CHECK(events_in<peer_warning>(liar.events).at(0).text.ends_with("100000 peers already are"));
}

TEST_CASE("sessions and strangers' handshakes are limited, and a closed one makes room") {
  auto options = options_of(1);
  options.sessions_max = options.handshakes_max = 1;
  peer_core core(options);
  scripted_peer stranger(core, {1}, 2, {});
  CHECK(std::get<close_link>(core.attach({2}, {}, time_at({})).front()).cause.reason ==
        close_reason::too_many_sessions);
  scripted_peer first(core, {3}, 3);
  scripted_peer second(core, {4}, 4);
  first.join();
  second.join();
  CHECK(events_in<peer_rejected>(second.events).at(0).cause.detail ==
        "the limit of 1 sessions is reached");
  first.take(core.step(disconnect_session{{3}, "go away"}, time_at({})));
  CHECK(std::get<messages::peer_goodbye>(first.received.back()).detail == "go away");
  scripted_peer third(core, {5}, 4);
  third.join();
  CHECK(core.statistics().sessions == 1);
}

TEST_CASE("an invalid command to a peer gives a warning, and sends nothing") {
  peer_core core(options_of(1));
  scripted_peer remote(core, {1}, 2);
  remote.join();
  const raw_frame too_long(peer_message_max + 1);
  for (const peer_command& command : std::vector<peer_command>{
           send_message{{1}, too_long}, publish_message{"news", messages::shared_bytes(too_long)},
           publish_message{std::string(65, 't'), {}}, subscribe_topic{""}}) {
    const auto effects = core.step(command, time_at({}));
    REQUIRE(effects.size() == 1);
    CHECK(std::holds_alternative<peer_warning>(std::get<peer_event>(effects[0])));
  }
  CHECK(core.step(send_message{{7}, {}}, time_at({})).empty());
  CHECK(core.statistics().messages_dropped == 1);
}

TEST_CASE("the largest publication and the largest manifest fit a frame") {
  auto options = options_of(1);
  options.network = std::string(peer_name_max, 'n');
  const auto publication =
      topic_table(options, ~std::uint64_t{0})
          .publish(options.network, messages::shared_bytes(raw_frame(peer_message_max)), INT64_MAX);
  const messages::content_manifest manifest{
      ~std::uint64_t{0},
      {},
      content_item_ceiling,
      messages::shared_bytes(raw_frame(content_chunk_count(content_item_ceiling) * 32))};
  for (const auto& control : std::vector<messages::peer_control>{publication, manifest}) {
    CHECK(messages::encoded_size(control) + messages::envelope_overhead_max <= peer_frame_max);
  }
}

TEST_CASE("an idle session takes less than 2 KiB, and wakes its peer only when it is due") {
  constexpr std::uint64_t sessions = 500;
  peer_core core(options_of(1));
  const auto before = mallinfo2().uordblks;
  for (std::uint64_t n = 1; n <= sessions; ++n) scripted_peer(core, {n}, 2).join();
  CHECK(mallinfo2().uordblks <= before + sessions * 2048);
  CHECK(core.statistics().sessions == sessions);

  CHECK(core.step(send_message{{7}, {}}, time_at(1s)).size() == 1);
  CHECK(core.next_deadline() == time_at(5s).steady);
  CHECK(core.advance(time_at(5s)).size() == sessions - 1);
  CHECK(core.next_deadline() == time_at(6s).steady);
  CHECK(core.advance(time_at(6s)).size() == 1);
}

TEST_CASE("the same seeds give the same frames, and other entropy gives others") {
  const auto frames_of = [](std::uint64_t start) {
    peer_network network;
    network.add(options_of(1, start));
    network.add(options_of(2));
    std::vector<raw_frame> frames;
    network.tap = [&](std::size_t, const raw_frame& bytes) {
      frames.push_back(bytes);
      return true;
    };
    network.connect(0, 1, {.emulate = {.loss = 0.2, .latency = 5ms}});
    network.command(1, random_item(200'000));
    network.command(0, fetch_content{random_item(200'000).id});
    REQUIRE(network.await<content_arrived>(0, 1min));
    return frames;
  };
  CHECK((frames_of(0) == frames_of(0)));
  CHECK((frames_of(0).front() != frames_of(1).front()));
}
