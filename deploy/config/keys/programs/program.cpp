#include "deploy/config/key.hpp"

#include "messages/text/hexadecimal.hpp"

// Federated programs.

namespace starling::deploy {

namespace {

value<std::string> program_hash_value() {
  constexpr std::size_t digits = 64;
  auto how = text(digits, true);
  how.accepted = "64 lowercase hexadecimal digits, or empty";
  how.read = [read = how.read, accepted = how.accepted](const node& from,
                                                        const std::filesystem::path& folder,
                                                        std::string& into) -> outcome {
    const bool valid =
        !read(from, folder, into) && (into.empty() || messages::is_lowercase_hex(into, digits));
    if (valid) return std::nullopt;
    return complain(from, describe(from) + " is not a program hash", accepted);
  };
  return how;
}

}  // namespace

std::vector<key> program_keys() {
  return {
      make_key({"program.file", set_by::file, hold::free, scope::programs_too}, path(true),
               "The compiled program, as `starling program build` writes it. `program: FILE` is "
               "short for this key.",
               [](auto& o) { return &o.program.file; }),
      make_key({"program.hash", set_by::request, hold::on_resume, scope::programs_too},
               program_hash_value(),
               "The hash that `starling program show` prints. A file with another hash is "
               "rejected. A site without `file` receives it from the centre.",
               [](auto& o) { return &o.program.hash; }),
      make_key({"program.policy", set_by::file, hold::free, scope::programs_too}, path(true),
               "The policy file of the sites in this process, or `standard`. A host uses the "
               "policy that it has "
               "approved, and rejects another.",
               [](auto& o) { return &o.program.policy; }),
      make_key({"program.approvals", set_by::file, hold::free, scope::programs_too}, path(true),
               "A host's folder of approvals. Default: `north.approvals` for the key file "
               "`north.key`.",
               [](auto& o) { return &o.program.approvals; }),
      make_key({"program.log", set_by::file, hold::free, scope::programs_too}, path(true),
               "The file to which the sites in this process append all that they send. Default: "
               "on a host, `sent.jsonl` in its folder of approvals; otherwise none.",
               [](auto& o) { return &o.program.log; }),
      make_key({"program.noise", set_by::anybody, hold::on_resume, scope::programs_too},
               real<double>({0, 1e12}),
               "The standard deviation of the Gaussian noise that each site adds to each number "
               "of a `sum`. By itself it is no guarantee of differential privacy.",
               [](auto& o) { return &o.program.noise; })};
}

}  // namespace starling::deploy
