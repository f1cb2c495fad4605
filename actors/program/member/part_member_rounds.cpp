// How the members of a program agree to begin, close rounds and take checkpoints.

#include <algorithm>
#include <bit>
#include <ranges>

#include "actors/program/member/part_member.hpp"
#include "messages/assertion.hpp"
#include "messages/text/printable.hpp"
#include "messages/types/content_hash.hpp"
#include "messages/types/text_bytes.hpp"

namespace starling::programs {

using messages::node_id;

namespace {

std::array<std::byte, 32> digest_of_terms(const run_terms& terms) {
  messages::content_hash hash;
  for (const auto& site : terms.sites) {
    hash.add(site.size());
    hash.add(messages::bytes_of(site));
  }
  hash.add(terms.seed);
  hash.add(std::uint64_t{terms.masked});
  hash.add(std::bit_cast<std::uint64_t>(terms.noise));
  hash.add(terms.checkpoint_every);
  return hash.digest();
}

constexpr std::size_t empty_slots_bytes_max = std::size_t{1} << 20U;

/// Of `ready_item::empty_slots`; none if the slot has a value of each column.
std::optional<std::string> empty_slot_entry(const std::string& slot, const table_summary& table) {
  if (table.rows == 0) return slot;
  auto entry = slot;
  for (const auto& why : table.causes | std::views::values) {
    if (why.cause == run_cause::no_values) entry += '\n' + messages::printable(why.subject);
  }
  return entry == slot ? std::nullopt : std::optional(entry);
}

/// The slots without a row, and each column without a value as its slot, a line end and its name.
std::set<std::string> empty_parts(const ready_item& ready) {
  std::set<std::string> all;
  for (const std::string_view entry : ready.empty_slots) {
    const auto end = entry.find('\n');
    if (end == std::string_view::npos) {
      all.emplace(entry);
      continue;
    }
    for (const auto column : std::views::split(entry.substr(end + 1), '\n'))
      all.insert(std::string(entry.substr(0, end + 1)).append(std::string_view(column)));
  }
  return all;
}

/// An upper bound on the bytes of `empty_parts`.
std::size_t empty_parts_bytes(const ready_item& ready) {
  std::size_t bytes = 0;
  for (const auto& entry : ready.empty_slots) {
    const auto columns = static_cast<std::size_t>(std::ranges::count(entry, '\n'));
    bytes += entry.size() + columns * std::min(entry.find('\n'), entry.size());
  }
  return bytes;
}

constexpr const char* no_common_checkpoint =
    "the hosts have no checkpoint in common; give --resume to all of them, or to none";

}  // namespace

void part_member::join(messages::time_point now) {
  phase_ = phase::joining;
  if (restarted_) return fail("it has restarted in the middle of a run; start all hosts again");
  if (terms_->begin_within) begin_by_ = now + *terms_->begin_within;
  if (!is_centre()) return;
  run_ = run_digest::from(host_->fresh_entropy().bytes());
  send_to_sites(
      offer_item{.run = *run_, .program = terms_->program, .terms = {digest_of_terms(*terms_)}});
}

bool part_member::on(node_id from, const offer_item& offer) {
  if (from != centre_id() || run_) return false;
  run_ = offer.run;
  if (offer.version != program_protocol_version) {
    fail("the centre runs programs with another version of the protocol");
  } else if (offer.program != terms_->program) {
    fail("its program has the hash " + messages::to_hex(terms_->program.bytes()) +
         ", and the centre's " + messages::to_hex(offer.program.bytes()));
  } else if (offer.terms.value != digest_of_terms(*terms_)) {
    fail(
        "its swarm file differs from the centre's in the sites, swarm.seed, "
        "secure_aggregation.enabled, program.noise or checkpoint.every");
  } else if (part_) {
    send_ready();
  } else {
    send(from, file_item{});
  }
  return true;
}

bool part_member::on(node_id from, const file_item& file) {
  if (phase_ != phase::joining) return false;
  if (is_centre()) {
    if (!has_file_.insert(from).second) return false;
    send(from, file_item{messages::shared_bytes(messages::bytes_of(host_->file()))});
    return true;
  }
  if (!run_ || part_) return false;
  const auto bytes = file.bytes.bytes();
  auto installed =
      host_->install_received({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
  if (!installed) {
    fail(installed.error());
    return true;
  }
  part_.emplace(*std::move(installed));
  send_ready();
  return true;
}

void part_member::send_ready() {
  STARLING_ASSERT(part_.has_value(), "a member is ready without its part");
  ready_item ready{.reader = host_->table_reader()};
  for (const auto& cut : saved_.cuts) ready.cuts.push_back(cut.first);
  for (const auto& [slot, table] : part_->tables()) {
    const auto entry = empty_slot_entry(slot, table);
    // No list of an item is longer.
    if (entry && !table.is_private && ready.empty_slots.size() < masked_sites_max)
      ready.empty_slots.push_back(*entry);
  }
  if (terms_->masked) {
    const messages::agreement_seed seed(host_->fresh_entropy().bytes());
    ready.keys.push_back(masks_.emplace(*run_, me_.value, seed, host_->signer()).own_key());
    if (part_->total_cell() > 0) total_cells_.emplace(terms_->sites.size(), part_->total_cell());
  }
  send(centre_id(), ready);
}

bool part_member::on(node_id from, const ready_item& ready) {
  if (!is_centre() || phase_ != phase::joining) return false;
  if (ready.keys.size() != (terms_->masked ? 1U : 0U)) return false;
  if (empty_parts_bytes(ready) > empty_slots_bytes_max) return false;
  if (!ready_.emplace(from, ready).second) return false;
  if (ready_.size() == terms_->sites.size()) begin_all();
  return true;
}

void part_member::begin_all() {
  begin_item begin{.reader = ready_.begin()->second.reader};
  for (const auto& cut : saved_.cuts) {
    const bool common = std::ranges::all_of(ready_, [&cut](const auto& site) {
      return std::ranges::count(site.second.cuts, cut.first) > 0;
    });
    if (common && begin.cuts.empty()) begin.cuts.push_back(cut.first);
  }
  std::map<std::string, std::size_t> empty_sites;
  for (const auto& site : ready_) {
    const auto& ready = site.second;
    for (const auto& name : empty_parts(ready)) ++empty_sites[name];
    if (begin.cuts.empty() && !ready.cuts.empty()) return fail(no_common_checkpoint);
    begin.keys.insert(begin.keys.end(), ready.keys.begin(), ready.keys.end());
    if (ready.reader != begin.reader) begin.reader = reader_version::unspecified;
  }
  if (const auto conflict = host_->accept_reader(begin.reader)) return fail(*conflict);
  host_->count_empty_sites(empty_sites);
  begin_from(begin.cuts);
  send_to_sites(begin);
}

bool part_member::on(node_id from, const begin_item& begin) {
  if (from != centre_id() || phase_ != phase::joining || !run_ || !part_) return false;
  if (masks_ && !masks_->agree(begin.keys, host_->signers())) {
    fail("the keys for secure aggregation are not those of the sites in the swarm file");
    return true;
  }
  begin_from(begin.cuts);
  if (phase_ != phase::running) return true;
  if (const auto conflict = host_->accept_reader(begin.reader)) {
    fail(*conflict);
    return true;
  }
  if (const auto problem = host_->use_approval(); !problem.empty()) {
    fail(stop_cause{
        problem, "it has no approved run left, or no privacy budget", {run_cause::budget_spent}});
  }
  return true;
}

void part_member::begin_from(const std::vector<cut_id>& cuts) {
  if (!cuts.empty() || !saved_.cuts.empty()) {
    std::erase_if(saved_.cuts,
                  [&](const auto& cut) { return cuts.empty() || cut.first != cuts.front(); });
    if (saved_.cuts.empty()) return fail(no_common_checkpoint);
    if (const auto problem = part_->restore(saved_.cuts.front().second.bytes())) {
      return fail(stop_cause{"--resume: " + *problem, "its checkpoint does not fit its part"});
    }
    round_ = cuts.front().round;
    has_answers_ = true;
  }
  phase_ = phase::running;
  has_work_ = true;
}

/// A round ends when the centre answers what it has received.
void part_member::close_round() {
  has_answers_ = false;
  if (round_ + 1 >= run_terms::rounds_max) return;
  const auto every = terms_->checkpoint_every;
  if (every != 0 && (round_ + 1) % every == 0 && !part_finished_) {
    cut_round_ = round_ + 1;
    return;
  }
  send_to_sites(round_item{++round_, false});
  report(actors::member_report::kind::closed);
}

bool part_member::on(node_id from, const round_item& end) {
  if (phase_ != phase::running || end.round <= round_ || end.round >= run_terms::rounds_max) {
    return false;
  }
  if (from == centre_id() && end.round != round_ + 1) return false;
  if (!end.cut) {
    if (from != centre_id()) return false;
    round_ = end.round;
    report(actors::member_report::kind::closed);
    return true;
  }
  const auto every = terms_->checkpoint_every;
  if (every == 0 || end.round % every != 0) return false;
  if (cut_round_ ? *cut_round_ != end.round : is_centre()) return false;
  cut_round_ = end.round;
  cut_heard_.insert(from);
  return true;
}

void part_member::advance_cut(messages::time_point now) {
  const round_item marker{*cut_round_, true};
  cut_retry_at_.reset();
  if (!cut_announced_) {
    // Nobody joins a cut before it has written the last, so hosts are at most one apart.
    if (!saved_.cuts.empty() && !host_->is_written(saved_.cuts.front().first.round)) {
      cut_retry_at_ = now + std::chrono::milliseconds(5);
      return;
    }
    send_to_sites(marker);
    cut_announced_ = true;
  }
  if (cut_heard_.size() < terms_->sites.size()) return;
  const auto snapshot = part_->snapshot();
  if (!snapshot) return fail("a component cannot be saved; remove checkpoint.every");
  round_ = marker.round;
  saved_.program = terms_->program;
  saved_.cuts.resize(std::min<std::size_t>(saved_.cuts.size(), 1));
  saved_.cuts.insert(saved_.cuts.begin(), {{*run_, round_}, messages::shared_bytes(*snapshot)});
  auto state = encode_item(saved_);
  if (state.empty()) return fail("its state exceeds 4 GiB; remove checkpoint.every");
  report(actors::member_report::kind::closed, std::move(state));
  // The centre hears of it last, so that its report follows those of the sites in its process.
  if (!is_centre()) send(centre_id(), marker);
  cut_round_.reset();
  cut_announced_ = false;
  cut_heard_.clear();
  has_work_ = true;
}

}  // namespace starling::programs
