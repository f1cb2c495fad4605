#include "deploy/fleet/provision/start_script.hpp"

#include <algorithm>
#include <string_view>
#include <vector>

#include "deploy/fleet/guard.hpp"

namespace starling::deploy {

namespace {

/// Changes into the host's folder. An input file that is not there, but where the caller is, gets
/// its whole path.
constexpr std::string_view enter_host_folder = R"sh(caller=$PWD
cd -- "$(dirname -- "$(readlink -f -- "$0")")" || exit
locate() {
  path=$1
  case $path in '' | /* | '~'/*) return ;; esac
  if [ ! -e "$path" ] && [ -e "$caller/$path" ]; then
    path=$caller/$path
  elif [ -e "$caller/$path" ] && ! [ "$path" -ef "$caller/$path" ]; then
    printf 'start.sh: takes %s, not %s\n' "$PWD/$path" "$caller/$path" >&2
  fi
}
flag= passes=
for word do
  shift
  [ "$word" != -- ] || passes=yes
  [ -z "$passes" ] || { set -- "$@" "$word"; continue; }
  case $flag=$word in
    --data=* | --resume=* | --start-from=* | --replicate=* | --ledger=* | \
    --token-file=* | --metrics-token-file=* | \
    --page-certificate=* | --page-key=* | --script=*)
      locate "$word"; set -- "$@" "$path" ;;
    *=--data=* | *=--resume=* | *=--start-from=* | --set=data.path=* | --set=checkpoint.key=* | \
    *=--ledger=* | --set=privacy.ledger=* | *=--script=* | \
    --set=compliance.key=* | --set=compliance.passphrase=*)
      locate "${word#*=}"; set -- "$@" "${word%%=*}=$path" ;;
    *) set -- "$@" "$word" ;;
  esac
  flag=$word
done
[ -z "$STARLING_DATA" ] || { locate "$STARLING_DATA"; STARLING_DATA=$path; }
case $STARLING in */*) locate "$STARLING"; STARLING=$path ;; esac
)sh";

}  // namespace

std::string start_script(const fleet& f, const fleet_host& host) {
  constexpr std::string_view home = "~/";
  std::string program = shell_quoted(host.starling.empty() ? "starling" : host.starling);
  if (host.starling.starts_with(home)) {
    program = "$HOME/" + shell_quoted(host.starling.substr(home.size()));
  }
  const auto command = node_command(f, host, "starling");
  const std::vector<std::string> words(std::ranges::find(command, "node"), command.end());
  return "#!/bin/sh\n"
         "# Starts this host of the swarm. What follows the name of this script goes to\n"
         "# `starling node`; STARLING=PROGRAM takes another program.\n"
         "# A relative path begins in this folder; an input that is not here, where you are.\n" +
         std::string(enter_host_folder) + "[ -n \"$STARLING\" ] || STARLING=" + program +
         "\nexec \"$STARLING\" " + shell_line(words) + " \"$@\"\n";
}

}  // namespace starling::deploy
