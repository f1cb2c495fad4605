#include "actors/audit/log_check.hpp"

#include <doctest/doctest.h>

#include "actors/audit/log/log_records.hpp"
#include "messages/text/base64.hpp"
#include "tests/actors/audit/audit_keys.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::messages;

namespace {

/// Key 1 is the author, and key 2 its witness.
struct signed_history {
  explicit signed_history(const std::string& first, const std::string& model = "aa") {
    for (const auto& line : {first, log_line(result_record({}, {{"model", model}}), 1, {}, {})}) {
      text += line + '\n';
      tree.append(leaf_hash(text_bytes(line)));
    }
    heads.own = {author->public_key(), sign_head("log", tree.head(2), *author)};
    files.files["model"] = {model};
    files.signer = author->public_key();
  }

  [[nodiscard]] keyed_note cosigned(std::uint64_t size) const {
    auto note = sign_head("log", tree.head(size), *author);
    note.signatures.push_back(cosign(note, 5, *audit_keys::key(2)));
    return {audit_keys::key(2)->public_key(), note};
  }

  /// The first problem; empty where there is none.
  [[nodiscard]] std::string problem(const std::vector<std::string>& witnesses = {},
                                    std::vector<witness_view> views = {}) const {
    log_check check(heads, std::move(views));
    check.read(text);
    run_verification out;
    check.conclude(finished ? &files : nullptr, witnesses, out);
    return out.problems.empty() ? "" : out.problems[0].file + ": " + out.problems[0].detail;
  }

  std::shared_ptr<const signing_pair> author = audit_keys::key(1);
  std::string text;
  merkle_tree tree;
  tree_heads heads;
  manifest files;
  bool finished = true;
};

}  // namespace

TEST_CASE("a log must have exactly its signed records, unless its run is unfinished") {
  signed_history history("true");
  CHECK(history.problem() == "");
  history.text += "more";
  CHECK(history.problem() == "audit-log.jsonl: it continues after its 2 signed records");
  history.finished = false;
  CHECK(history.problem() == "");
  history.text[0] = 'T';
  CHECK(history.problem() == "audit-log.jsonl: its 2 signed records have been changed");
  history.text.resize(5);
  CHECK(history.problem() == "audit-log.jsonl: truncated to 1 of the 2 records that were signed");
}

TEST_CASE("a history that its author has signed again fails against a trusted witness") {
  const auto witness = audit_keys::peer(2);
  signed_history original("true");
  original.heads.cosigned = {original.cosigned(2)};
  CHECK(original.problem({witness}) == "");

  signed_history forged("false");
  CHECK(forged.problem() == "");
  CHECK(forged.problem({witness}) == "audit-log.jsonl: it has no cosignature of " + witness);
  forged.heads.cosigned = original.heads.cosigned;
  CHECK(forged.problem() ==
        "audit-log.jsonl: it is not the history that " + witness + " has cosigned");

  signed_history other_end("true", "bb");
  other_end.heads.cosigned = {original.cosigned(1)};
  CHECK(other_end.problem({witness}).ends_with("has cosigned only the first 1 of its 2 records"));

  original.files.files["model"] = {"bb"};
  CHECK(original.problem({witness}).starts_with("model: "));
}

TEST_CASE("a signer can neither be its own witness nor pass off another's log") {
  signed_history history("true");
  history.heads.cosigned = {history.cosigned(2)};
  CHECK(history.problem({audit_keys::peer(1)}).ends_with("cannot be its witness"));
  history.files.signer = audit_keys::key(3)->public_key();
  CHECK(history.problem({audit_keys::peer(2)}).ends_with("it is not the log of the signer"));
}

TEST_CASE("the heads that a witness has kept reveal another history, and another log") {
  const signed_history original("true");
  witness_view view{"b", {}};
  CHECK(original.problem({}, {view}) == "audit-log.jsonl: b has not seen this log");
  view.heads.witnessed = {original.heads.own};
  CHECK(original.problem({}, {view}) == "");
  const signed_history forged("false");
  CHECK(forged.problem({}, {view}) == "audit-log.jsonl: it is not the history that b has seen");
  view.heads.forks = {{original.heads.own.key, original.heads.own.note, forged.heads.own.note}};
  CHECK(original.problem({}, {view}).ends_with("b proves that its author has forked it"));
}
