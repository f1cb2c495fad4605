#include "deploy/library/state/checkpoint_store_driver.hpp"

#include <new>
#include <system_error>
#include <utility>

#include "actors/system/pending_file_driver.hpp"
#include "actors/system/private_file_driver.hpp"
#include "actors/system/state_file_driver.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/library/state/swarm_identity.hpp"
#include "deploy/report/run_directory.hpp"
#include "optimizers/core/machine/memory.hpp"

namespace starling::deploy {

namespace {

namespace fs = std::filesystem;
using messages::failure;

std::string sentence(messages::sealed_file_refusal why, const std::string& section,
                     const std::string& with) {
  switch (why) {
    case messages::sealed_file_refusal::unsealed:
      return "it is not sealed, and " + section + '.' + with + " names a " + with;
    case messages::sealed_file_refusal::wrong_key:
      return "it is sealed with another " + with + " than that of " + section + '.' + with;
    case messages::sealed_file_refusal::damaged:
      break;
  }
  return "it is cut or damaged";
}

}  // namespace

messages::result<checkpoint_store, std::string> checkpoint_store::of(const swarm_options& options) {
  checkpoint_store store;
  store.path_ = options.checkpoint.path;
  store.swarm_ = {swarm_identity(options), first_swarm_identity(options),
                  trajectory_settings(options)};
  store.swarm_.before_adjustments =
      [now = std::make_shared<const swarm_options>(options)](const actors::setting_map& then) {
        return swarm_identity(*now, then);
      };
  store.writes_ = options.checkpoint.enabled() && !store.path_.empty();
  auto secret = options.checkpoint;
  if (options.compliance.encrypt && secret.key.empty() && secret.passphrase.empty()) {
    store.section_ = "compliance";
    secret.key = options.compliance.key;
    secret.passphrase = options.compliance.passphrase;
  }
  if (options.seals_checkpoints() && secret.key.empty() && secret.passphrase.empty() &&
      !options.compliance.encrypt) {
    store.own_key_ = store.path_.string() + ".key";
    if (std::error_code missing; !store.path_.empty() && fs::exists(store.own_key_, missing)) {
      secret.key = store.own_key_;
    } else {
      store.key_ = std::make_shared<const messages::file_key>(fresh_file_key());
    }
  }
  if (!secret.key.empty()) {
    auto key = read_file_key(secret.key);
    if (!key) return failure{key.error()};
    store.key_ = std::make_shared<const messages::file_key>(*std::move(key));
  }
  if (const auto& file = secret.passphrase; !file.empty()) {
    if (store.key_) return failure{std::string("checkpoint.passphrase is there, too: one of them")};
    auto phrase = read_passphrase(file);
    if (!phrase) return failure{phrase.error()};
    store.passphrase_ = *std::move(phrase);
    store.salt_ = fresh_passphrase_salt();
    store.key_ = std::make_shared<const messages::file_key>(
        messages::key_of(store.passphrase_, store.salt_));
  }
  return store;
}

std::string checkpoint_store::store_own_key() const {
  std::error_code missing;
  if (own_key_.empty() || fs::exists(own_key_, missing)) return {};
  return write_file_key(own_key_, *key_, false);
}

std::string checkpoint_store::try_out() const {
  if (auto problem = actors::why_unwritable(path_); !problem.empty()) return problem;
  if (auto problem = store_own_key(); !problem.empty()) return problem;
  actors::remove_abandoned_parts(path_);
  actors::pending_file trial(path_);
  return trial.place().as_it_is ? std::string() : trial.write("trial");
}

namespace {

/// Another file with the name `kept` moves to the first free one of `kept`.1, `kept`.2 and so on.
std::error_code keep_as(const fs::path& file, const fs::path& kept) {
  std::error_code error;
  if (fs::equivalent(file, kept, error)) return {};
  auto unused = kept;
  for (int i = 1; fs::exists(fs::symlink_status(unused, error)); ++i)
    unused = kept.string() + '.' + std::to_string(i);
  error.clear();
  if (unused != kept) fs::rename(kept, unused, error);
  if (error) return error;
  fs::create_hard_link(file, kept, error);
  if (error) fs::copy_file(file, kept, error);
  return error;
}

}  // namespace

std::string checkpoint_store::keep_newer(messages::round_number start) const {
  std::error_code error;
  const auto place = actors::place_of(path_);
  const bool regular = !place.as_it_is && fs::is_regular_file(place.path, error);
  if (!regular || fs::is_empty(place.path, error)) return {};
  const auto old = read(path_);
  if (old && old->round <= start) return {};
  const auto round = old ? std::to_string(old->round.value) : "";
  const fs::path kept = place.path.string() + (old ? ".round-" + round : ".previous");
  error = keep_as(place.path, kept);
  const auto found = old ? path_.string() + " holds a checkpoint of round " + round +
                               ", and this run starts at round " + std::to_string(start.value + 1)
                         : "checkpoint.path " + old.error();
  if (error) {
    return found + "; it will be replaced, and cannot be kept as " + kept.string() + ": " +
           error.message();
  }
  return found + "; it is kept as " + kept.string() + (old ? ", for --resume" : "");
}

optimizers::state_file_factory checkpoint_store::state_files() const {
  const auto place = actors::place_of(path_);
  if (key_ || place.as_it_is) return {};
  return [folder = place.path.parent_path()] { return actors::temporary_state_file(folder); };
}

checkpoint_store checkpoint_store::at(std::filesystem::path path) const {
  auto other = *this;
  other.path_ = std::move(path);
  return other;
}

std::string checkpoint_store::write(const actors::checkpoint& what) const try {
  const auto files = files_of_ ? files_of_(what) : checkpoint_files();
  if (!key_ && !what.state_rests.empty()) {
    actors::pending_file file(path_, actors::pending_file::reader::expected);
    const auto problem = file.write_pieces(
        [&](const auto& take) { return stream_checkpoint(what, swarm_.now, names_, take, files); },
        actors::private_file_mode);
    return problem.empty() ? file.publish(true) : problem;
  }
  if (auto problem = store_own_key(); !problem.empty()) return problem;
  auto bytes = checkpoint_bytes(what, swarm_.now, names_, files);
  if (key_) bytes = messages::seal_file(bytes, *key_, fresh_salt());
  if (key_ && bytes.size() > std::numeric_limits<std::uint32_t>::max())
    return path_.string() +
           ": a sealed checkpoint above 4 GiB could not be read again; split the model, or do not "
           "seal it";
  if (!passphrase_.empty()) bytes = messages::with_salt(bytes, salt_);
  return actors::pending_file(path_, actors::pending_file::reader::expected)
      .replace_with(bytes, actors::private_file_mode);
} catch (const std::bad_alloc&) {
  return path_.string() + ": there is not enough memory to write it";
}

messages::result<actors::checkpoint, std::string> checkpoint_store::read(
    const std::filesystem::path& from, data_names* recorded) const {
  const auto refused = [&from](const std::string& why) {
    return failure{from.string() + ": " + why};
  };
  if (const auto its_key = own_key_.empty() ? fs::path() : fs::path(from.string() + ".key");
      its_key != own_key_) {
    if (auto key = read_file_key(its_key)) {  // of a checkpoint in another place
      auto other = *this;
      other.own_key_ = its_key;
      other.key_ = std::make_shared<const messages::file_key>(*std::move(key));
      return other.read(from, recorded);
    }
  }
  if (const auto file = key_ || streamed_ == 0 ? nullptr : actors::open_state_file(from);
      file && file->size() > optimizers::state::in_memory_max) {
    auto read = read_streamed_checkpoint(file, streamed_, swarm_, recorded);
    if (read && !*read) return refused(read->error());
    if (read) return *std::move(read);
  }
  auto bytes = read_whole(from);
  if (!bytes) return failure{bytes.error()};
  // Decrypting copies the file, and so does taking it apart.
  if (const auto shortage = optimizers::check_memory(bytes->size() * (key_ ? 2 : 1))) {
    return refused("reading it " + to_string(*shortage));
  }
  auto content = unsealed(*std::move(bytes));
  if (!content) return refused(content.error());
  auto read = read_checkpoint(*content, swarm_, recorded);
  if (!read) return refused(read.error());
  return *std::move(read);
}

messages::result<std::string, std::string> checkpoint_store::unsealed(std::string file) const {
  std::string_view bytes = file;
  const auto salt = messages::take_salt(bytes);
  if (salt && passphrase_.empty()) {
    return failure{"it is sealed with a passphrase, and " + section_ + ".passphrase names none"};
  }
  if (!key_) {
    if (!bytes.starts_with(messages::sealed_file_begin)) return file;
    return failure{std::string("it is sealed, and checkpoint.key names no key")};
  }
  const char* const with = passphrase_.empty() ? "key" : "passphrase";
  if (!passphrase_.empty() && !salt) {
    return failure{sentence(messages::sealed_file_refusal::unsealed, section_, with)};
  }
  auto opened = salt ? messages::open_file(bytes, messages::key_of(passphrase_, *salt))
                     : messages::open_file(bytes, *key_);
  if (!opened && salt && opened.error() == messages::sealed_file_refusal::wrong_key) {
    // Release 0.1 took a byte order mark for a part of the passphrase.
    opened = messages::open_file(bytes, messages::key_of("\xEF\xBB\xBF" + passphrase_, *salt));
  }
  if (!opened) return failure{sentence(opened.error(), section_, with)};
  return *std::move(opened);
}

}  // namespace starling::deploy
