#pragma once

#include <cstdint>
#include <filesystem>
#include <limits>
#include <string>
#include <utility>
#include <vector>

#include "deploy/config/value.hpp"

// The keys that a kind of your own has in the swarm file: each stands for a member of a struct of
// yours, `Settings`, whose initial values are the defaults. Text is refused as everywhere in the
// file: with its place and what is accepted.

namespace starling::setting {

template <class Settings>
using key = deploy::record_part<Settings>;

/// Any value that deploy/config/value.hpp can read, such as a list or a duration.
template <class Settings, class T>
key<Settings> of(std::string name, deploy::value<T> how, T Settings::*member,
                 std::string sentence) {
  return deploy::part(std::move(name), std::move(how), member, std::move(sentence));
}

template <class Settings, class T>
key<Settings> whole(std::string name, T Settings::*member, std::uint64_t least, std::uint64_t most,
                    std::string sentence) {
  return of(std::move(name), deploy::whole<T>(least, most), member, std::move(sentence));
}

template <class Settings, class T>
key<Settings> number(std::string name, T Settings::*member, double least, double most,
                     std::string sentence) {
  return of(std::move(name), deploy::real<T>({least, most}), member, std::move(sentence));
}

template <class Settings>
key<Settings> yes_or_no(std::string name, bool Settings::*member, std::string sentence) {
  return of(std::move(name), deploy::flag(), member, std::move(sentence));
}

/// One word of several: `{{"relu", bend::relu}, {"tanh", bend::tanh}}`.
template <class Settings, class T>
key<Settings> word(std::string name, T Settings::*member, std::vector<deploy::named<T>> words,
                   std::string sentence) {
  return of(std::move(name), deploy::one_of<T>(std::move(words)), member, std::move(sentence));
}

/// At most 4096 bytes; may be empty.
template <class Settings>
key<Settings> text(std::string name, std::string Settings::*member, std::string sentence) {
  return of(std::move(name), deploy::text(4'096, true), member, std::move(sentence));
}

/// Relative to the swarm file's folder; may be empty. Hosts may each have another.
template <class Settings>
key<Settings> path(std::string name, std::filesystem::path Settings::*member,
                   std::string sentence) {
  return of(std::move(name), deploy::path(true), member, std::move(sentence));
}

}  // namespace starling::setting
