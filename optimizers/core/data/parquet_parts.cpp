#include "optimizers/core/data/parquet_parts.hpp"

#include <algorithm>
#include <array>
#include <fstream>
#include <set>
#include <string_view>
#include <utility>

#include "optimizers/core/data/member_paths.hpp"

namespace starling::optimizers {

namespace {

namespace fs = std::filesystem;

bool is_named_as_copy(const std::string& name) {
  constexpr std::array endings{"~", ".bak", ".old", ".orig", ".tmp", ".inprogress", "._COPYING_"};
  return std::ranges::any_of(endings, [&](const char* one) { return name.ends_with(one); });
}

/// Also if it is encrypted or cannot be read, so that its reader reports that.
bool may_be_parquet(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  if (!in) return true;
  std::string mark(4, '\0');
  in.read(mark.data(), std::ssize(mark));
  return mark == "PAR1" || mark == "PARE";
}

bool encloses(const fs::path& outer, const fs::path& inner) {
  return std::ranges::mismatch(outer, inner).in1 == outer.end();
}

class parquet_search {
 public:
  parquet_parts run(const fs::path& root) && {
    std::error_code ignored;
    root_ = fs::canonical(root, ignored);
    folders_.insert(root);
    // Links come last, so that a folder is read under its own name.
    while (!folders_.empty() || !links_.empty()) {
      auto& next = folders_.empty() ? links_ : folders_;
      visit(next.extract(next.begin()).value());
    }
    for (auto* paths : {&out_.files, &out_.other_files, &out_.repeating_links})
      std::ranges::sort(*paths);
    return std::move(out_);
  }

 private:
  static constexpr std::size_t entries_max = 1'000'000;

  void visit(const fs::path& folder) {
    std::error_code error;
    const auto real = fs::canonical(folder, error);
    if (error) return fail(folder, error);
    if (!visited_.insert(real).second) return out_.repeating_links.push_back(folder);
    for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
      if (++entries_ > entries_max) {
        out_.fault = "it has more than a million files and folders";
        return;
      }
      add(*at, real);
    }
    if (error) fail(folder, error);
  }

  void add(const fs::directory_entry& entry, const fs::path& real_parent) {
    const auto& path = entry.path();
    const auto name = path.filename().string();
    if (name.starts_with('.') || name.starts_with('_') || is_mapping_file(path)) return;
    std::error_code error;
    const auto status = entry.status(error);
    if (error) return fail(path, error);
    if (is_regular_file(status)) return add_file(path);
    if (!is_directory(status)) return;
    if (!entry.is_symlink(error)) {
      folders_.insert(path);
      return;
    }
    const auto target = fs::canonical(path, error);
    if (error) return fail(path, error);
    if (encloses(target, root_) || encloses(target, real_parent))
      return out_.repeating_links.push_back(path);
    links_.insert(path);
  }

  void add_file(const fs::path& file) {
    const auto name = file.filename().string();
    if (name.ends_with(".parquet") || (!is_named_as_copy(name) && may_be_parquet(file)))
      return out_.files.push_back(file);
    if (std::error_code ignored; !fs::is_empty(file, ignored)) out_.other_files.push_back(file);
  }

  void fail(const fs::path& path, const std::error_code& error) {
    if (out_.fault.empty()) out_.fault = path.string() + " cannot be read: " + error.message();
  }

  fs::path root_;               ///< Canonical.
  std::set<fs::path> visited_;  ///< Canonical.
  std::set<fs::path> folders_;
  std::set<fs::path> links_;
  std::size_t entries_ = 0;
  parquet_parts out_;
};

}  // namespace

parquet_parts find_parquet_parts(const fs::path& folder) {
  return parquet_search().run(folder);
}

}  // namespace starling::optimizers
