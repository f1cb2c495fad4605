#include "messages/audit/signed_note.hpp"

#include <doctest/doctest.h>

#include <string>

#include "messages/text/base64.hpp"

using namespace starling::messages;

namespace {

signing_pair pair_of(unsigned char number) {
  signing_seed seed;
  seed.mutate()[0] = std::byte{number};
  return signing_pair(seed);
}

tree_head head_of(const char* record) {
  return {1, leaf_hash(text_bytes(record))};
}

}  // namespace

TEST_CASE("the checkpoint in the example of c2sp.org/tlog-cosignature is read") {
  const std::string text =
      "example.com/behind-the-sofa\n20852163\nCsUYapGGPo4dkMgIAUqom/Xajj7h2fB2MPA3j2jxq2I=\n\n"
      "\u2014 example.com/behind-the-sofa Az3grlgtzPICa5OS8npVmf1Myq/5IZniMp+ZJurmRDeOoRDe4URYN7u5/"
      "Zhcyv2q1gGzGku9nTo+zyWE+xeMcTOAYQ8=\n";
  const auto note = parse_note(text);
  REQUIRE(note);
  CHECK(note->origin == "example.com/behind-the-sofa");
  CHECK(note->head.size == 20'852'163);
  CHECK(note->signatures.at(0).bytes.size() == 68);
  CHECK(to_text(*note) == text);
}

TEST_CASE("a signature and a cosignature hold only for their key and their role") {
  const auto log = pair_of(1);
  const auto witness = pair_of(2);
  auto note = sign_head("starling/a", head_of("a"), log);
  note.signatures.push_back(cosign(note, 1'679'315'147, witness));
  CHECK(parse_note(to_text(note)) == note);
  CHECK(is_signed_by(note, log.public_key()));
  CHECK(cosigned_at(note, witness.public_key()) == 1'679'315'147U);
  CHECK(!is_signed_by(note, witness.public_key()));
  CHECK(!cosigned_at(note, log.public_key()));
}

TEST_CASE("no byte of a cosigned checkpoint can change unnoticed") {
  const auto log = pair_of(1);
  const auto witness = pair_of(2);
  auto note = sign_head("starling/a", head_of("a"), log);
  note.signatures.push_back(cosign(note, 7, witness));
  const auto text = to_text(note);
  for (std::size_t i = 0; i < text.size(); ++i) {
    auto changed = text;
    changed[i] = static_cast<char>(changed[i] ^ 1);
    const auto read = parse_note(changed);
    CHECK(!(read && is_signed_by(*read, log.public_key()) &&
            cosigned_at(*read, witness.public_key())));
  }
}

TEST_CASE("a checkpoint with too many signatures, or none, is rejected") {
  auto note = sign_head("starling/a", head_of("a"), pair_of(1));
  const auto line = note.signatures[0];
  note.signatures.assign(note_signatures_max, line);
  CHECK(parse_note(to_text(note)));
  note.signatures.push_back(line);
  CHECK(!parse_note(to_text(note)));
  note.signatures.clear();
  CHECK(!parse_note(to_text(note)));
}

TEST_CASE("only two roots for one size of one log prove a fork") {
  const auto log = pair_of(1);
  const auto& key = log.public_key();
  const auto first = sign_head("starling/a", head_of("a"), log);
  CHECK(proves_fork(first, sign_head("starling/a", head_of("b"), log), key));
  CHECK(!proves_fork(first, first, key));
  CHECK(!proves_fork(first, sign_head("starling/b", head_of("b"), log), key));
  CHECK(!proves_fork(first, sign_head("starling/a", {2, head_of("b").root}, log), key));
  CHECK(!proves_fork(first, sign_head("starling/a", head_of("b"), pair_of(2)), key));
}
