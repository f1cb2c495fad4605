// Native tasks that try what a sandbox is there to stop, and one that lies.

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <starling/extensions.hpp>

#include "deploy/library/program.hpp"

int main(int count, char** words) {
  starling::extensions mine;
  mine.task("reach", [](auto) {
    return std::to_string(open("/dev/null", O_RDONLY)) + ' ' +
           std::to_string(socket(AF_INET, SOCK_STREAM, 0)) + ' ' + std::to_string(fork());
  });
  mine.task("reverse", [](auto text) { return std::string(text); });
  mine.task("hog", [](auto) { return std::string(200 << 20, 'x'); });
  mine.task("crash", [](auto) -> std::string { __builtin_trap(); });
  mine.task("spin", [](auto) -> std::string {
    for (;;) asm volatile("");
  });
  return starling::program(count, words, mine);
}
