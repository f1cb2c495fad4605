// Jobs come, are cut and placed, and go.

#include "deploy/jobs/queue/job_queue.hpp"

#include "deploy/jobs/shares.hpp"

namespace starling::deploy {

void job_queue::submit(const std::string& id, const job& what) {
  if (sql_("UPDATE totals SET open_jobs = open_jobs + 1 RETURNING open_jobs")[0][0].number >
      limits_.open_jobs) {
    throw http_error(429, "queue_full", std::to_string(limits_.open_jobs) + " jobs are waiting");
  }
  const auto number =
      sql_("INSERT INTO jobs (id, task, created, keep) VALUES (?, ?, ?, ?) RETURNING number",
           {id, as_text(described(what)), now_, std::int64_t{what.keep}})[0][0]
          .number;
  const auto use = [&](const std::string& hash, const std::string& bytes) {
    static const auto of_nothing = sha256("");
    if (!bytes.empty() || hash == of_nothing) store.put(hash, bytes, false, limits_.store_bytes);
    return store.use(hash, number);
  };
  for (const auto& file : what.files) use(file.second, {});
  if (!what.wasm_hash.empty()) use(what.wasm_hash, what.wasm);
  const std::uint64_t size = use(what.input_hash, what.input), each = item_bytes(what, size);
  const auto items = each == 0 ? 1 : size / each;
  sql_("UPDATE jobs SET items = ?, item_bytes = ? WHERE number = ?",
       {items, each == 0 ? size : each, number});
  items == 0 ? finish(number, "completed") : place(number);
}

std::int64_t job_queue::number_of(const std::string& id) {
  const auto found = sql_("SELECT number FROM jobs WHERE id = ?", {id});
  if (found.empty())
    throw http_error(404, "not_found",
                     "there is no such job; finished ones are swept unless they are kept");
  return found[0][0].number;
}

job job_queue::task_of(std::int64_t number) {
  return job_from(
      parse_object(sql_("SELECT task FROM jobs WHERE number = ?", {number})[0][0].text));
}

web_json job_queue::cancel(const std::string& id) {
  const bool forgets = has_finished(id);
  if (!forgets) finish(number_of(id), "cancelled");
  auto last = status(id);
  if (forgets) sql_("DELETE FROM jobs WHERE id = ?", {id});
  return last;
}

void job_queue::finish(std::int64_t number, const char* status) {
  sql_("UPDATE jobs SET status = ?, finished = ?, wants_members = 0 WHERE number = ?",
       {status, now_, number});
  sql_("UPDATE totals SET open_jobs = open_jobs - 1");
  sql_("DELETE FROM assignments WHERE job = ? AND state != 'answered'", {number});
  sql_("DELETE FROM uses WHERE job = ?", {number});
}

database::rows job_queue::able_members(const job& what) {
  return sql_(R"(
    SELECT id, weight * reputation FROM members WHERE alive AND reputation >= ?1 AND (?2 = '[]' OR
      NOT EXISTS (SELECT value FROM json_each(?2) EXCEPT SELECT value FROM json_each(capabilities)))
    ORDER BY (SELECT count(*) FROM (SELECT 1 FROM assignments
              WHERE member = members.id AND state IN ('waiting', 'claimed') LIMIT 8)), 2 DESC
    LIMIT 256)",
              {reputation_min, as_text(what.needs)});
}

void job_queue::cut(std::int64_t number, const job& what, const database::rows& able) {
  const auto uncut = sql_(
      "UPDATE jobs SET status = 'partial' WHERE number = ? AND status = 'awaiting_telemetry' "
      "RETURNING items",
      {number});
  if (uncut.empty()) return;
  std::vector<double> weights;
  for (const auto& member : able) weights.push_back(member[1].real);
  std::uint64_t shard = 0, first = 0;
  for (const auto items : shares_by_weight(uncut[0][0].number, weights)) {
    sql_("INSERT INTO shards VALUES (?, ?, ?, ?, ?, NULL)",
         {number, shard++, first, items, what.redundancy});
    first += items;
  }
}

/// Shard i goes to member i and those after it. Whoever has had it, and lost it, is passed over.
void job_queue::place(std::int64_t number) {
  constexpr std::int64_t losses_max = 8;  // then it is the shard that kills them
  const auto what = task_of(number);
  const auto able = able_members(what);
  if (able.size() >= what.redundancy) cut(number, what, able);
  const auto open = sql_(R"(
    SELECT shard, wanted - total(state != 'lost'), total(state = 'lost')
    FROM shards s LEFT JOIN assignments USING (job, shard)
    WHERE job = ? AND s.verdict IS NULL GROUP BY shard)",
                         {number});
  bool wants_members = open.empty();
  for (const auto& row : open) {
    const auto shard = row[0].number;
    if (row[2].number >= losses_max) return settle(number, shard, "workers_lost");
    auto lacking = row[1].number;
    for (std::size_t i = 0; i < able.size() && lacking > 0; ++i) {
      lacking -=
          std::ssize(sql_("INSERT OR IGNORE INTO assignments (job, shard, member, since) VALUES "
                          "(?, ?, ?, ?) RETURNING 1",
                          {number, shard, able[(shard + i) % able.size()][0].text, now_}));
    }
    wants_members = wants_members || lacking > 0;
  }
  sql_("UPDATE jobs SET wants_members = ?1 WHERE number = ?2 AND wants_members != ?1",
       {std::int64_t{wants_members}, number});
}

/// Away from members that are gone or no longer believed. They may have again what they never saw.
void job_queue::move_shards() {
  auto moved = sql_(
      "UPDATE assignments SET state = 'lost' WHERE state IN ('waiting', 'claimed') AND state = "
      "'claimed' AND since < ? RETURNING job",
      {now_ - silence_milliseconds_max});
  const auto unseen = sql_(R"(
    DELETE FROM assignments WHERE state IN ('waiting', 'claimed') AND state = 'waiting'
    AND member IN (SELECT id FROM members WHERE NOT alive OR reputation < ?) RETURNING job)",
                           {reputation_min});
  moved.insert(moved.end(), unseen.begin(), unseen.end());
  for (const auto& row : moved) {
    if (!sql_("SELECT 1 FROM jobs WHERE number = ? AND finished IS NULL", {row[0].number}).empty())
      place(row[0].number);
  }
}

void job_queue::tend() {
  sql_("UPDATE members SET alive = 0 WHERE alive AND heard < ?", {now_ - silence_milliseconds_max});
  move_shards();
  const auto old = now_ - limits_.keep_milliseconds;
  sql_("DELETE FROM jobs WHERE NOT keep AND finished <= ?", {old});
  sql_("DELETE FROM members WHERE NOT alive AND reputation >= 1 AND heard < ?", {old});
}

void job_queue::forgive_silence() {
  sql_("UPDATE members SET heard = ? WHERE alive", {now_});
  sql_("UPDATE assignments SET since = ? WHERE state IN ('waiting', 'claimed')", {now_});
}

}  // namespace starling::deploy
