#include <algorithm>
#include <chrono>
#include <cstddef>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "deploy/experiments/bench/bench.hpp"
#include "messages/security/envelope/envelope_endpoint.hpp"
#include "messages/types/blake3.hpp"

namespace starling::deploy {

namespace {

using messages::aead_suite;

constexpr messages::wall_time start{std::chrono::seconds(1'800'000'000)};
constexpr messages::message_kind measured_kind{1};

template <class Secret>
Secret seed_of(unsigned number) {
  Secret out;
  out.mutate()[0] = static_cast<std::byte>(number);
  return out;
}

/// Two peers who know each other, in one swarm; both can do `suite`.
struct two_peers {
  explicit two_peers(aead_suite suite) {
    messages::registry_options o;
    o.swarm = "bench";
    o.danger_open = true;
    registry = messages::peer_registry(std::move(o));
    messages::registration_terms terms;
    terms.roles = messages::role::contributor;
    terms.capabilities = {suite == aead_suite::aes_256_gcm ? "aes-256-gcm" : "xchacha20-poly1305"};
    terms.joined = start;
    terms.swarm = "bench";
    terms.salts = false;  // as between hosts
    own_a = make_registration(a, terms);
    own_b = make_registration(b, terms);
    static_cast<void>(registry.admit(own_a));
    static_cast<void>(registry.admit(own_b));
  }
  messages::identity a{seed_of<messages::signing_seed>(1), seed_of<messages::agreement_seed>(2)};
  messages::identity b{seed_of<messages::signing_seed>(3), seed_of<messages::agreement_seed>(4)};
  messages::registration own_a;
  messages::registration own_b;
  messages::peer_registry registry{messages::registry_options{}};
};

/// Seals and opens; returns microseconds of CPU time per envelope, or below zero when one failed.
double with_envelopes(messages::envelope_endpoint& from, messages::envelope_endpoint& to,
                      const messages::peer_id& receiver, bool always_signed, std::size_t count,
                      std::span<const std::byte> payload) {
  std::vector<std::byte> room(payload.size() + messages::envelope_overhead_max);
  messages::outgoing message{measured_kind, payload};
  message.always_signed = always_signed;
  const double before = thread_cpu_seconds();
  for (std::size_t i = 0; i < count; ++i) {
    const auto sealed = from.seal(receiver, message, start, room);
    if (!sealed || !to.open({*sealed}, start)) return -1;
  }
  return (thread_cpu_seconds() - before) * 1e6 / static_cast<double>(count);
}

/// The same primitives with nothing around them: of a signed one hash, sign, encrypt, decrypt, hash
/// and verify; encrypt and decrypt of the others.
double with_libsodium(aead_suite suite, bool is_signed, std::size_t count, std::size_t size) {
  const std::vector<std::byte> header(120);
  const messages::signing_pair pair(seed_of<messages::signing_seed>(1));
  const messages::aead_key key;
  std::vector<std::byte> body(size + messages::aead_tag_size);
  const auto payload = std::span(body).first(size);
  messages::aead_nonce nonce;
  messages::signature by;
  bool held = true;
  const double before = thread_cpu_seconds();
  for (std::size_t i = 0; i < count; ++i) {
    nonce.value[0] = static_cast<std::byte>(i);
    if (is_signed) by = sign_envelope(pair, header, messages::hash_payload(payload));
    held = held && seal_in_place(suite, key, nonce, header, body) &&
           open_in_place(suite, key, nonce, header, body);
    if (is_signed) {
      held =
          held && verify_envelope(pair.public_key(), header, messages::hash_payload(payload), by);
    }
  }
  const double used = thread_cpu_seconds() - before;
  return held ? used * 1e6 / static_cast<double>(count) : -1;
}

measurement measure(const envelope_case& c, aead_suite suite, bool is_signed) {
  two_peers peers(suite);
  messages::envelope_endpoint from(peers.a, peers.own_a, peers.registry, {});
  messages::envelope_endpoint to(peers.b, peers.own_b, peers.registry, {});
  const std::vector<std::byte> payload(c.bytes);
  measurement m;
  m.bench = "envelope";
  m.unit = "CPU us to make and open one";
  m.limit_what = is_signed ? "libsodium alone: hash, sign, encrypt, decrypt, hash, verify"
                           : "libsodium alone: encrypt, decrypt";
  m.parameters = {
      {"bytes", std::to_string(c.bytes)},
      {"suite", suite == aead_suite::aes_256_gcm ? "\"aes_256_gcm\"" : "\"xchacha20_poly1305\""},
      {"by", is_signed ? "\"signature\"" : "\"session\""}};
  std::vector<double> alone;
  for (std::size_t i = 0; i < c.repetitions; ++i) {  // in turn, so that both meet the same noise
    alone.push_back(with_libsodium(suite, is_signed, c.envelopes, c.bytes));
    m.values.push_back(with_envelopes(from, to, peers.b.id(), is_signed, c.envelopes, payload));
  }
  m.limit_value = median(alone);
  return m;
}

/// A large tensor is not signed itself: its chunks are hashed, and the list of hashes is signed.
measurement measure_chunk_hash(const envelope_case& c) {
  constexpr std::size_t chunk_bytes = 1U << 20U;
  constexpr std::size_t chunks = 32;  // more than the cache holds
  std::vector<std::byte> model(chunks * chunk_bytes, std::byte{1});
  std::vector<std::byte> copy(chunk_bytes);
  const auto megabytes_per_second = [&](const auto& use) {
    const auto began = std::chrono::steady_clock::now();
    for (std::size_t i = 0; i < chunks; ++i) {
      use(std::span(model).subspan(i * chunk_bytes, chunk_bytes));
    }
    return static_cast<double>(model.size()) / 1e6 / seconds_since(began);
  };
  measurement m{"envelope",
                {{"bytes", std::to_string(chunk_bytes)}},
                "MB/s to hash chunks",
                {},
                "copying them",
                0};
  std::vector<double> copied;
  for (std::size_t i = 0; i < c.repetitions; ++i) {
    copied.push_back(megabytes_per_second([&](std::span<std::byte> chunk) {
      std::ranges::copy(chunk, copy.begin());
      chunk.front() = copy[i % chunk_bytes];  // so that the copy is used
    }));
    m.values.push_back(megabytes_per_second(
        [](std::span<std::byte> chunk) { chunk.front() = messages::blake3(chunk).front(); }));
  }
  m.limit_value = median(copied);
  return m;
}

}  // namespace

void bench_envelope(const envelope_case& c, bench_sink& out) {
  std::vector<aead_suite> suites{aead_suite::xchacha20_poly1305};
  if (messages::machine_has(aead_suite::aes_256_gcm)) suites.push_back(aead_suite::aes_256_gcm);
  std::vector<bench_step> steps;
  for (const auto suite : suites) {
    for (const bool is_signed : {true, false}) {
      steps.push_back({std::string(suite == aead_suite::aes_256_gcm ? "AES-GCM" : "XChaCha20") +
                           (is_signed ? " with a signature" : ""),
                       [&, suite, is_signed] { out.add(measure(c, suite, is_signed)); }});
    }
  }
  steps.push_back({"hashing chunks", [&] { out.add(measure_chunk_hash(c)); }});
  out.run(steps);
}

}  // namespace starling::deploy
