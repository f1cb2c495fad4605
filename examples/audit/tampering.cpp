// An auditor checks a run directory that somebody has tampered with.
//
// Run:    ./tampering [FOLDER]
// Prints: what each check finds. Status 0 when the original verifies and every change is found.

#include <filesystem>
#include <fstream>
#include <iostream>

#include <starling/starling.hpp>

using namespace starling;
namespace fs = std::filesystem;

namespace {

void train_into(const fs::path& folder, std::uint64_t rounds) {
  swarm_builder()
      .nodes(4)
      .build()
      .train(model::softmax{}, strategy::sgd{}, dataset::digits{.samples = 1'000})
      .max_rounds(rounds)
      .report(folder)
      .run();
}

void flip_last_bit(const fs::path& path) {
  std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
  const auto last = file.seekg(-1, std::ios::end).get();
  file.seekp(-1, std::ios::end).put(static_cast<char>(last ^ 1));
}

}  // namespace

int main(int count, char** words) {
  const fs::path out = count > 1 ? words[1] : "tampering.out";
  const auto original = out / "original";
  train_into(original, 5);
  // The auditor notes the signer now, or has it from the owner of the key; never from the copy.
  const auto first = verify_run(original);
  const run_trust trust{.signer = first.signer};
  std::cout << "original: " << to_string(first.status) << ", signed by " << first.signer << '\n';

  const auto finds = [&](const char* change, const std::string& file, const auto& tamper) {
    const auto copy = out / "copy";
    fs::copy(original, copy, fs::copy_options::recursive | fs::copy_options::overwrite_existing);
    tamper(copy);
    const auto found = verify_run(copy, trust);
    std::cout << change << ": " << to_string(found.status) << '\n';
    for (const auto& one : found.problems) {
      std::cout << "  " << one.file << ": " << one.detail << '\n';
    }
    return !found.intact() && found.problems.size() == 1 && found.problems[0].file == file;
  };
  const bool weight = finds("one bit of a weight", "model.safetensors", [](const fs::path& copy) {
    flip_last_bit(copy / "model.safetensors");
  });
  const bool log = finds("half of the log", "audit-log.jsonl", [](const fs::path& copy) {
    fs::resize_file(copy / "audit-log.jsonl", fs::file_size(copy / "audit-log.jsonl") / 2);
  });
  const bool forged = finds("another run, signed with another key", "manifest.dsse.json",
                            [](const fs::path& copy) { train_into(copy, 8); });
  return first.intact() && weight && log && forged ? 0 : 1;
}
