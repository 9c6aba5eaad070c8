// A small program with the shape of ours: commands, one of them with others below it.

#pragma once

#include <string>
#include <vector>

#include <CLI/CLI.hpp>

namespace quorate::cli {

struct Program {
  Program() {
    app.set_version_flag("--version", std::string("1.2"));
    app.require_subcommand(1);
    app.footer("Example:\n  tool sign FILE\n\nExit codes: 0 done; 2 usage.");
    CLI::App* const sign = app.add_subcommand("sign", "Sign a file");
    sign->add_option("--root", root, "whose key signs")->required()->type_name("NAME");
    sign->add_option("--format", format, "how it is written")
        ->check(CLI::IsMember(std::vector<std::string>{"json", "ssh"}))
        ->capture_default_str();
    sign->add_option("-n,--nodes", nodes, "how many")->check(CLI::Range(2, 26));
    sign->add_flag("--force", force, "also where there is one");
    sign->add_option("FILE", file, "what is signed")->required();
    sign->footer("It's \\ what `sign` does.\nExample:\n  .tool sign --root files 'a b'");
    CLI::App* const root_group = app.add_subcommand("root", "Roots");
    root_group->require_subcommand(1);
    root_group->add_subcommand("list", "All of them");
    root_group->add_subcommand("show", "One of them");
  }

  CLI::App app{"Signs things.\nAll of them.", "tool"};
  std::string root;
  std::string format = "ssh";
  int nodes = 3;
  bool force = false;
  std::string file;
};

}  // namespace quorate::cli
