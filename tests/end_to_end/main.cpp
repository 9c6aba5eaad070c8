// The main() of tests that start programs: none of those outlives the tests, however they end.
//
//   what ctest started     waits for the others
//   └─ the keeper          adopts whom others leave, as `quorate dev up` leaves its nodes
//      └─ the tests
//
// The keeper ends all that is below it when the tests are over, and also when the process above it
// dies: by ctest's time limit, by Ctrl-C, or with whoever ran it.

#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <string>
#include <vector>

#include "tests/support/run_tests.h"

namespace {

int exit_code(int status) {
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

[[noreturn]] void wait_for(pid_t keeper) {
  int status = 0;
  while (waitpid(keeper, &status, 0) < 0) {
  }
  _exit(exit_code(status));
}

std::vector<pid_t> children() {
  const std::string us = std::to_string(getpid());
  std::ifstream in("/proc/" + us + "/task/" + us + "/children");
  std::vector<pid_t> all;
  for (pid_t child = 0; in >> child;) all.push_back(child);
  return all;
}

// The children of each that ends are ours from then on.
void end_all() {
  for (std::vector<pid_t> left = children(); !left.empty(); left = children()) {
    for (const pid_t child : left) kill(child, SIGKILL);
    for (const pid_t child : left) waitpid(child, nullptr, 0);
  }
}

[[noreturn]] void keep(pid_t tests, const sigset_t& heard) {
  while (true) {
    int signal = 0;
    sigwait(&heard, &signal);
    if (signal == SIGTERM) break;  // nobody waits for us any more
    int status = 0;
    for (pid_t ended = waitpid(-1, &status, WNOHANG); ended > 0;
         ended = waitpid(-1, &status, WNOHANG)) {
      if (ended != tests) continue;
      end_all();
      _exit(exit_code(status));
    }
  }
  end_all();
  _exit(EXIT_FAILURE);
}

// Returns in the process that is to run the tests.
void come_under_a_keeper() {
  (void)signal(SIGCHLD, SIG_DFL);  // whoever ignores them has his children do so, too
  const pid_t above = getpid();
  const pid_t keeper = fork();
  if (keeper > 0) wait_for(keeper);
  setsid();  // whoever kills all of a terminal's processes, or a whole group, misses it
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  sigset_t heard;
  sigset_t before;
  sigemptyset(&heard);
  sigaddset(&heard, SIGCHLD);
  sigaddset(&heard, SIGTERM);
  pthread_sigmask(SIG_BLOCK, &heard, &before);
  prctl(PR_SET_PDEATHSIG, SIGTERM);
  if (getppid() != above) _exit(EXIT_FAILURE);
  const pid_t tests = fork();
  if (tests > 0) keep(tests, heard);
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

// What the person who runs the tests has set up for himself is none of theirs.
void forget_the_person() {
  for (const char* name :
       {"ALL_PROXY", "HTTPS_PROXY", "HTTP_PROXY", "LANGUAGE", "QUORATE_HOME", "SSH_ASKPASS",
        "SSH_AUTH_SOCK", "XDG_CONFIG_HOME", "all_proxy", "http_proxy", "https_proxy"}) {
    unsetenv(name);  // NOLINT(concurrency-mt-unsafe): one thread
  }
  // What stock tools say is compared.
  setenv("LC_ALL", "C.UTF-8", 1);  // NOLINT(concurrency-mt-unsafe): one thread
}

}  // namespace

int main(int argc, char** argv) {
  come_under_a_keeper();
  forget_the_person();
  return quorate::testing::run_tests(argc, argv);
}
