#include "client/cli/cosign_plugin.h"
#include "client/cli/git_wrappers.h"
#include "client/cli/run.h"

int main(int argc, char** argv) {
  if (argc > 0 && quorate::cli::is_wrapped(argv[0])) return quorate::cli::run_wrapper(argc, argv);
  if (argc > 0 && quorate::cli::is_cosign_plugin(argv[0]))
    return quorate::cli::run_cosign_plugin({argv + 1, argv + argc});
  return quorate::cli::run(argc, argv);
}
