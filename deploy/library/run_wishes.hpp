#pragma once

#include <atomic>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "messages/security/peer_registry.hpp"
#include "messages/types/run_cause.hpp"
#include "messages/types/tensor.hpp"

namespace starling {

class metrics_collector;
struct run_event;
struct run_result;
struct swarm_options;
class topics;

/// What a run has to say beside its result.
struct run_news {
  enum class kind : unsigned char {
    remark,   ///< What was found or assumed.
    problem,  ///< What goes wrong without ending the run, such as a checkpoint that has no room.
    warning,  ///< Before the run: something that is probably not meant, such as an unused setting.
  };
  kind what = kind::remark;
  std::string text;
  std::string host{};  ///< The hosts that it is about, with whose names `text` begins; or empty.
  bool moves_files = false;  ///< It says where the user's files now are, so it is always shown.
  attribution why{};
};

run_event event_of(const run_news& news);

/// When a run writes its checkpoints. Except with `blocking`, it writes none after the last round,
/// so that it can be resumed until its report is complete.
enum class checkpoint_pace : unsigned char {
  blocking,  ///< Each is on the disk before the next round is reported.
  all,       ///< Each is written while the next round runs.
  latest,    ///< As `all`, but it skips so many that it writes for a fiftieth of the time.
};

}  // namespace starling

namespace starling::deploy {

/// Which host of a swarm this process is, and how it shows that it is.
struct host_flags {
  std::string name{};
  std::string key{};       ///< Its key file, as `starling keygen` makes it.
  std::string data{};      ///< Its own table; empty: where the swarm file says.
  std::string listen{};    ///< HOST:PORT, if not the address in the swarm file.
  std::string evidence{};  ///< A directory for refused updates; empty: none are kept.
  std::string outgoing{};  ///< A file for all that goes to other hosts; empty: nobody looks.
  /// Of a guest, who has a ticket: what its registration shows.
  std::vector<std::string> invitation{};
  /// Mutual TLS, needed beyond loopback: PEM files, all three or none.
  std::string certificate{};
  std::string tls_key{};
  std::string authority{};
  /// Asked about each host that has shown the right key; why it will not have it, or nothing.
  messages::attestation attest{};
  std::shared_ptr<topics> said{};  ///< What programs on the hosts publish; null: nobody listens.
  /// The file of banned peers where `hosts.bans` names none. It is only read; empty: there is none.
  std::filesystem::path bans{};
  /// Hosts that were waited for before the run and did not come: it begins without them.
  std::vector<std::string> absent{};
  /// Its privacy ledger. If it names one, it takes part in private runs only. Empty:
  /// `privacy.ledger`, or a file beside its key.
  std::string ledger{};
  /// Identifies the starting model to the other hosts. The run sets it; empty: it is not compared.
  std::string start_fingerprint{};
  /// The run sets it where hosts with other settings are to be rejected, and hears of each.
  std::function<void(std::string_view host, std::string_view keys)> on_mismatch{};
  /// It names no category or class of fewer training rows to the other hosts, nor of fewer than 3.
  std::size_t smallest_cell = 0;
  /// The run sets these to its model's names if it resumes what began without `smallest_cell`.
  std::vector<std::string> shared_inputs{};
  std::vector<std::string> shared_classes{};
  /// Whether the stop that was asked for is to be followed by a start; empty: never.
  std::function<bool()> expects_restart{};
  /// Returns this host's swarm as its file has it now. Empty: no new list is taken up in a run.
  std::function<std::optional<swarm_options>()> read_swarm{};
  /// The run is interrupted for a new list, and is to start again without waiting for these hosts.
  std::function<void(std::vector<std::string> absent)> on_new_list{};
  /// The run sets it to the agreed descriptions of the data that its checkpoint has, in msgpack.
  std::vector<std::byte> notices{};
  std::vector<std::string> finished_runs{};  ///< The run sets it, as `host_settings` has it.
  bool connects_to_all = false;              ///< Despite `hosts.sparse`.
  /// The run sets it to `plug_ins::fingerprints`.
  std::map<std::string, std::string> fingerprints{};
  /// The run sets it, and is interrupted after it: the others have finished what it continues.
  std::function<void()> on_stale_checkpoint{};
};

class unfinished_folder;

/// What is asked of a run beside its figures.
struct run_wishes {
  std::optional<std::string> metrics{};           ///< HOST:PORT for Prometheus; port 0 picks one.
  std::string metrics_token{};                    ///< What a scraper must show; empty: nothing.
  std::optional<std::string> report{};            ///< The folder that a report is written into.
  std::optional<std::filesystem::path> resume{};  ///< The checkpoint that it goes on from.
  std::optional<std::filesystem::path> start_from{};  ///< The model that all nodes begin with.
  std::optional<host_flags> host{};                   ///< None: all members live in this process.
  /// Ends the waiting for other hosts before the run; null: nothing does.
  const std::atomic<bool>* interrupt = nullptr;
  std::function<void(const run_news&)> on_news{};
  /// Gets the model after each round that is evaluated, on a thread of the runtime.
  std::function<void(const messages::tensor&)> on_model{};
  /// The key file that signs the report; none: a host's own key, or else a one-time key.
  std::optional<std::filesystem::path> signing_key{};
  /// Files in the report's folder that change after the run, and that its manifest leaves out.
  std::vector<std::string> unlisted_files{};
  /// Makes the bytes of the report's model.safetensors; where it returns none, the usual ones.
  std::function<std::string(const run_result&)> model_file{};
  bool restart_if_changed = false;  ///< A `resume` of other settings starts a new run instead.
  std::shared_ptr<metrics_collector> collector{};  ///< The application's; null: it has none.
  /// Makes further files of the report, by name. They replace those of the same name.
  std::function<std::map<std::string, std::string>(const run_result&)> report_files{};
  /// Gets the news too. On any thread. An exception of the run is no event: see `ending_event`.
  std::function<void(const run_event&)> on_event{};
  checkpoint_pace checkpoints = checkpoint_pace::blocking;
  /// What this process has done before a new list of hosts; its rounds and totals are added.
  std::shared_ptr<const run_result> before_list_change{};
  /// A `resume` from the last round writes the report from the checkpoint, and is no error.
  bool completes_report = false;
  /// As `run_settings` will have them. In one process they decide the workers of a shared search.
  std::size_t threads = 0;
  bool virtual_time = false;
  bool restart = false;  ///< An unfinished run at `checkpoint.path` is kept, and not continued.
  /// The claim on `report`, in which a run without `checkpoint.path` saves. Null: there is none.
  std::shared_ptr<unfinished_folder> unfinished{};

  /// To `on_news`; without it, warnings go to stderr. An empty text is no news.
  void tell(run_news::kind what, const std::string& text, attribution why = {}) const;
};

struct process_files;
process_files files_of_process(const run_wishes& wishes);

struct recorder_options;
/// How the run is logged and signed. Reads the signing key. Throws: invalid_swarm, for `--key`.
recorder_options recorder_options_of(const run_wishes& wishes);

}  // namespace starling::deploy
