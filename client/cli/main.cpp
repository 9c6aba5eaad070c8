#include "client/cli/git_wrappers.h"
#include "client/cli/run.h"

int main(int argc, char** argv) {
  if (argc > 0 && quorate::wrapper::is_wrapped(argv[0])) return quorate::wrapper::run(argc, argv);
  return quorate::cli::run(argc, argv);
}
