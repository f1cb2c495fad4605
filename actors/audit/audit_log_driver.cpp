#include "actors/audit/audit_log_driver.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <stdexcept>
#include <system_error>

#include <sodium/core.h>
#include <sodium/randombytes.h>

#include "actors/core/spawn/thread_check_driver.hpp"
#include "messages/text/base64.hpp"
#include "messages/threads/thread_driver.hpp"

namespace starling::actors {

namespace {

/// More than this is written without waiting for the end of the round.
constexpr std::size_t unwritten_bytes_max = std::size_t{1} << 20U;

std::array<std::byte, 16> fresh_log_salt() {
  std::array<std::byte, 16> salt{};
  randombytes_buf(salt.data(), salt.size());
  return salt;
}

messages::wall_time log_time() {
  return std::chrono::time_point_cast<std::chrono::microseconds>(std::chrono::system_clock::now());
}

/// Every host sends each head to every other, so many hosts sign less often.
messages::duration signing_period(std::size_t hosts) {
  return std::chrono::milliseconds(
      std::max<std::int64_t>(1000, 100 * static_cast<std::int64_t>(hosts)));
}

/// A one-time key is not part of the origin, so that a resumed run can continue the log.
std::string origin_start(const directory_signer& signer) {
  return signer.one_time ? "starling/local/" : origin_prefix(signer.key->public_key());
}

}  // namespace

audit_log::audit_log(audit_log_options options)
    : options_(std::move(options)),
      period_(signing_period(options_.hosts.size())),
      file_(options_.simulated ? options_.simulated
                               : std::make_shared<log_file>(options_.directory)) {
  if (sodium_init() < 0) throw std::runtime_error("libsodium cannot be used here");
  if (!options_.directory.empty()) {
    origin_ = origin_start(options_.signer) + messages::to_hex(fresh_log_salt());
    if (options_.resumes || !options_.hosts.empty()) continue_earlier_log();
  }
  if (!options_.hosts.empty()) {
    cosigning_.emplace(
        cosigning::options{options_.hosts.size(), origin_, period_, options_.is_restored},
        *options_.signer.key, tree_, heads_);
  }
  if (options_.simulated) return;
  const auto give_up = [this](const std::exception_ptr& problem) {
    lock held(mutex_);
    publishing_ = false;
    changed_.notify_all();
    problem_ = std::string("the audit log cannot be kept: ") + messages::text_of(problem);
    const auto text = problem_ + "; the run continues without it";
    held.unlock();
    report(text);
    return messages::after_failure::end;
  };
  require_threads(1);
  worker_ = messages::start_thread(give_up, [this] { work(); });
}

audit_log::~audit_log() {
  close();
}

void audit_log::report(const std::string& text) const {
  if (options_.on_problem && !text.empty()) options_.on_problem(text);
}

void audit_log::continue_earlier_log() {
  const auto path = options_.directory / audit_log_file;
  if (file_->empty()) return;
  auto earlier = read_earlier_log(*file_, [this](const auto& leaf) { add_leaf(leaf); });
  const auto& signer = options_.signer;
  const bool same_author = earlier &&
                           earlier->heads.own.note.origin.starts_with(origin_start(signer)) &&
                           (signer.one_time || earlier->heads.own.key == signer.key->public_key());
  const bool is_over = earlier && earlier->succeeded && !options_.resumes;
  if (same_author && !is_over && !options_.is_restored) {
    heads_ = std::move(earlier->heads);
    origin_ = heads_.own.note.origin;
    kept_bytes_ = earlier->bytes;
    return;
  }
  frontier_ = {};
  tree_ = {};
  if (is_over) return;
  backup_id_ = origin_.substr(origin_.size() - 8);
  if (options_.is_restored) return;
  report(path.string() +
         " is not continued: " + (earlier ? "another key has signed it" : earlier.error()) +
         "; a copy is kept as audit-log.before-" + backup_id_ + ".jsonl");
}

void audit_log::add_leaf(const messages::merkle_hash& leaf) {
  frontier_.append(leaf);
  if (!options_.hosts.empty()) tree_.append(leaf);
}

void audit_log::append_locked(const log_record& record) {
  if (origin_.empty() || finished_ || !problem_.empty()) return;
  const auto line = log_line(options_.seal ? options_.seal(record) : record, frontier_.size(),
                             log_time(), fresh_log_salt());
  add_leaf(messages::leaf_hash(messages::text_bytes(line)));
  unwritten_ += line;
  unwritten_ += '\n';
  if (unwritten_.size() > unwritten_bytes_max && delay_.empty()) write_locked();
}

void audit_log::write_locked() {
  if (!opened_ || !problem_.empty()) return;
  constexpr std::size_t delayed_bytes_max = std::size_t{256} << 20U;
  delay_ = file_->append(unwritten_);
  if (delay_.empty()) unwritten_.clear();
  if (unwritten_.size() > delayed_bytes_max) problem_ = delay_;
}

void audit_log::append(const log_record& record) {
  const lock held(mutex_);
  append_locked(record);
}

void audit_log::flush() {
  const lock held(mutex_);
  if (!opened_ && !origin_.empty()) {
    opened_ = true;
    problem_ = file_->open(kept_bytes_, backup_id_);
    due_ = true;
    changed_.notify_all();
  }
  write_locked();
}

void audit_log::finish(const std::optional<log_record>& last,
                       const std::optional<log_record>& before_last) {
  if (last) flush();
  const lock held(mutex_);
  if (before_last) append_locked(*before_last);
  if (last) append_locked(*last);
  finished_ = true;
  if (cosigning_) cosigning_->finish();
  due_ = true;
  changed_.notify_all();
}

std::string audit_log::close() {
  lock held(mutex_);
  finished_ = true;
  if (std::exchange(closing_, true)) return problem_;
  changed_.notify_all();
  held.unlock();
  if (worker_.joinable()) worker_.join();
  held.lock();
  file_->close();
  if (problem_.empty()) problem_ = delay_;
  return problem_;
}

void audit_log::work() {
  lock held(mutex_);
  bool last = false;
  std::string reported;
  while (!last) {
    changed_.wait_for(held, period_, [this] { return due_ || closing_; });
    last = closing_;
    due_ = false;
    publish(held, std::chrono::steady_clock::now());
    changed_.notify_all();
    // At the end `close` returns it.
    if ((problem_.empty() && delay_.empty()) || finished_) continue;
    const auto text = problem_.empty()
                          ? delay_ + "; the records are kept, and written when that is possible"
                          : problem_ + "; the run continues without an audit log";
    if (std::exchange(reported, text) == text) continue;
    held.unlock();
    report(text);
    held.lock();
  }
}

void audit_log::publish(lock& held, messages::time_point now) {
  write_locked();
  const auto& key = *options_.signer.key;
  const bool signed_already =
      heads_.own.key == key.public_key() && heads_.own.note.head.size == frontier_.size();
  if (writable() && !signed_already) {
    heads_.own = {key.public_key(), sign_head(origin_, frontier_.head(), key)};
  }
  cosigning::outbox outbox;
  if (cosigning_) outbox = cosigning_->take_messages(now, writable());
  publishing_ = true;
  if (writable() && heads_ != stored_) {
    stored_ = heads_;
    held.unlock();
    auto problem = file_->sync(to_json(stored_));
    held.lock();
    if (!problem.empty()) {
      delay_ = std::move(problem);
      stored_ = {};
      outbox = cosigning_ ? cosigning_->take_messages(now, false) : cosigning::outbox();
    }
  }
  for (const auto& [host, message] : outbox) {
    if (send_) send_(host, encode_cosign(message));
  }
  publishing_ = false;
}

void audit_log::attach(sender send) {
  const lock held(mutex_);
  send_ = std::move(send);
}

audit_log::bytes audit_log::connected(std::size_t host) {
  const lock held(mutex_);
  const auto hello = cosigning_->connected(host);
  return hello ? encode_cosign(*hello) : bytes();
}

void audit_log::lost(std::size_t host) {
  const lock held(mutex_);
  cosigning_->lost(host);
  changed_.notify_all();
}

audit_log::bytes audit_log::receive(std::size_t host, const messages::verification_key& key,
                                    std::span<const std::uint8_t> message) {
  const auto decoded = decode_cosign(message);
  if (!decoded) return {};
  lock held(mutex_);
  const auto [reply, finding] = cosigning_->receive(host, key, *decoded, log_time());
  if (!finding.empty()) append_locked(witness_record(options_.hosts[host], finding));
  due_ = true;
  changed_.notify_all();
  held.unlock();
  if (!finding.empty() && options_.on_finding) {
    options_.on_finding(options_.hosts[host], finding);
  } else if (!finding.empty()) {
    report("host " + options_.hosts[host] + ": " + finding);
  }
  return reply ? encode_cosign(*reply) : bytes();
}

void audit_log::settle(messages::duration patience, bool others_too) {
  lock held(mutex_);
  changed_.wait_for(held, patience,
                    [&] { return !publishing_ && cosigning_->settled(others_too); });
  send_ = nullptr;
}

bool audit_log::step(messages::time_point now, bool others_too) {
  lock held(mutex_);
  publish(held, now);
  return cosigning_->settled(others_too);
}

}  // namespace starling::actors
