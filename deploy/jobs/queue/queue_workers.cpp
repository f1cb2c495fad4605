// Members report, claim shards, and answer.

#include "actors/jobs/sandbox/task_run.hpp"
#include "deploy/jobs/queue/job_queue.hpp"
#include "deploy/jobs/shares.hpp"

namespace starling::deploy {

void job_queue::report(const work_session& who, const web_json& telemetry) {
  const double free_mb = telemetry.at("free_mb"), cpu = telemetry.at("cpu_percent");
  const auto can = telemetry.at("capabilities").get<std::vector<std::string>>();
  const auto text = as_text({{"name", telemetry.value("name", "")},
                             {"free_mb", free_mb},
                             {"cpu_percent", cpu},
                             {"load", telemetry.value("load", 0.0)},
                             {"capabilities", can}});
  if (free_mb < 0 || free_mb > 1e8 || cpu < 0 || cpu > 100 || text.size() + who.id.size() > 4096) {
    throw http_error(400, "invalid",
                     "telemetry has free_mb up to 1e8, cpu_percent up to 100, and at most 4 KiB");
  }
  const bool news = sql_("SELECT 1 FROM members WHERE id = ? AND alive AND capabilities = ?",
                         {who.member, as_text(can)})
                        .empty();
  sql_("INSERT OR IGNORE INTO members (id) VALUES (?)", {who.member});
  sql_(
      "UPDATE members SET telemetry = ?, capabilities = ?, weight = ?, heard = ?, alive = 1 WHERE "
      "id = ?",
      {text, as_text(can), carrying_weight(free_mb, cpu), now_, who.member});
  sql_(
      "UPDATE assignments SET since = ? WHERE member = ? AND state IN ('waiting', 'claimed') AND "
      "session = ?",
      {now_, who.member, who.id});
  if (!news) return;
  if (sql_("SELECT count(*) FROM members WHERE alive")[0][0].number > 10'000)
    throw http_error(429, "too_many", "there are 10,000 workers");
  for (const auto& row : sql_("SELECT number FROM jobs WHERE wants_members")) place(row[0].number);
}

void job_queue::lose(const work_session& who) {
  sql_("UPDATE members SET alive = 0 WHERE id = ?", {who.member});
  sql_(
      "UPDATE assignments SET since = 0 WHERE member = ? AND state IN ('waiting', 'claimed') AND "
      "session = ?",
      {who.member, who.id});
  move_shards();
}

/// A shard that has waited for another member for a second, unseen, becomes this one's.
void job_queue::take_over(const std::string& member) {
  sql_(R"(
    UPDATE assignments SET member = ?1 WHERE rowid = (
      SELECT a.rowid FROM assignments a INDEXED BY open_assignments, members m, jobs
      WHERE state IN ('waiting', 'claimed') AND state = 'waiting' AND since < ?2 - 1000
      AND m.id = ?1 AND reputation >= ?3 AND number = job
      AND ?1 NOT IN (SELECT member FROM assignments WHERE job = a.job AND shard = a.shard)
      AND NOT EXISTS (SELECT value FROM json_each(task, '$.needs')
                      EXCEPT SELECT value FROM json_each(capabilities)) LIMIT 1))",
       {member, now_, reputation_min});
}

/// A session that asks while it has a claim has not heard of it, and is told again.
std::optional<std::pair<web_json, std::string>> job_queue::claim(const work_session& who) {
  const auto next = [&] {
    return sql_(R"(
      SELECT a.rowid, id, shard, first, s.items, item_bytes, task
      FROM assignments a JOIN shards s USING (job, shard) JOIN jobs ON number = job
      WHERE member = ?1 AND state IN ('waiting', 'claimed') AND coalesce(session, ?2) = ?2
      ORDER BY a.job LIMIT 1)",
                {who.member, who.id});
  };
  auto found = next();
  if (found.empty()) {
    take_over(who.member);
    found = next();
  }
  if (found.empty()) return std::nullopt;
  const auto& row = found[0];
  sql_("UPDATE assignments SET state = 'claimed', session = ?, since = ? WHERE rowid = ?",
       {who.id, now_, row[0].number});
  const auto task = parse_object(row[6].text);
  return std::pair(web_json{{"job", row[1].text},
                            {"shard", row[2].number},
                            {"first", row[3].number},
                            {"items", row[4].number},
                            {"task", task},
                            {"member", who.member}},
                   store.read(task.at("input_hash"), row[3].number * row[5].number,
                              row[4].number * row[5].number));
}

bool job_queue::is_wanted(const work_session& who, const std::string& id) {
  return !sql_(
              "SELECT 1 FROM jobs JOIN assignments ON job = number WHERE id = ? AND session = ? "
              "AND state != 'answered'",
              {id, who.id})
              .empty();
}

bool job_queue::answer(const web_json& receipt, const web_json& document,
                       const std::string& output) {
  const std::string status = receipt.at("status"), hash = sha256(output), text = as_text(document);
  const std::int64_t shard = receipt.at("shard");
  const auto found = sql_(R"(
    SELECT a.rowid, number, task, first, s.items
    FROM jobs JOIN assignments a ON number = job JOIN shards s USING (job, shard)
    WHERE id = ? AND shard = ? AND member = ? AND state IN ('claimed', 'lost'))",
                          {receipt.value("job", ""), shard, receipt.value("signer", "")});
  if (found.empty()) return false;
  const auto& row = found[0];
  const auto what = job_from(parse_object(row[2].text));
  const bool sound =
      receipt.at("output_hash") == hash && receipt.at("task_hash") == sha256(row[2].text) &&
      receipt.at("first") == row[3].number && receipt.at("items") == row[4].number &&
      std::count(actors::task_status_names.begin(), actors::task_status_names.end(), status) > 0 &&
      text.size() <= 2048 &&
      (status == "ok" && what.sums ? output.size() == 4
                                   : output.size() <= actors::task_output_bytes_max);
  if (!sound)
    throw http_error(400, "wrong_receipt",
                     "the receipt is not of this shard and output, or one of them is too long");
  sql_(
      "UPDATE assignments SET state = 'answered', verdict = ?, receipt = ?, output = ? WHERE rowid "
      "= ?",
      {status == "ok" ? "ok " + hash : status, text, database::blob{output}, row[0].number});
  judge(row[1].number, shard, what);
  if (status == "ok" && !what.command.empty()) {
    for (const auto& file : parse_object(output)) store.use(file, row[1].number);
  }
  return true;
}

/// When all who were asked have answered, more than half of them decide; else one more is asked.
void job_queue::judge(std::int64_t number, std::int64_t shard, const job& what) {
  const auto answers = sql_(
      "SELECT verdict, member FROM assignments WHERE job = ? AND shard = ? AND state = 'answered'",
      {number, shard});
  if (std::ssize(answers) <
      sql_("SELECT wanted FROM shards WHERE job = ? AND shard = ?", {number, shard})[0][0].number)
    return;
  std::map<std::string, std::size_t> votes;
  std::string agreed;
  for (const auto& one : answers) {
    if (++votes[one[0].text] > answers.size() / 2) agreed = one[0].text;
  }
  if (agreed.empty() && answers.size() <= 2 * what.redundancy) {
    sql_("UPDATE shards SET wanted = wanted + 1 WHERE job = ? AND shard = ?", {number, shard});
    return place(number);
  }
  for (const auto& one : answers) {
    // To be slower than others is no lie, nor is it to be faster.
    if (answers.size() == 1 || agreed.empty() || agreed == "out_of_time" ||
        one[0].text == "out_of_time")
      continue;
    sql_(
        "UPDATE members SET reputation = iif(? = ?, min(1, reputation + 0.01), reputation / 2) "
        "WHERE id = ?",
        {one[0].text, agreed, one[1].text});
  }
  settle(number, shard, agreed.empty() ? "no_agreement" : agreed);
}

void job_queue::settle(std::int64_t number, std::int64_t shard, const std::string& verdict) {
  sql_("UPDATE shards SET verdict = ? WHERE job = ? AND shard = ?", {verdict, number, shard});
  sql_("DELETE FROM assignments WHERE job = ? AND shard = ? AND verdict IS NOT ?",
       {number, shard, verdict});
  if (!verdict.starts_with("ok ")) return finish(number, "failed");
  // All of it has to fit into one answer.
  if (sql_("SELECT total(size) FROM (SELECT length(output) size FROM assignments WHERE job = ? "
           "GROUP BY shard)",
           {number})[0][0]
          .number > 32 << 20) {
    return settle(number, shard, "outputs_too_large");
  }
  if (sql_("SELECT 1 FROM shards WHERE job = ? AND verdict IS NULL LIMIT 1", {number}).empty())
    finish(number, "completed");
}

}  // namespace starling::deploy
