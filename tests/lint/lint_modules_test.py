#!/usr/bin/env python3
"""Plants each violation that script/lint-modules is for in a small clean tree, and sees it found."""

import importlib.machinery
import importlib.util
import os
import sys
import tempfile
import unittest

from small_tree import SCRIPTS, run, write

CLEAN = {
    "crypto/base/CMakeLists.txt": "quorate_module(crypto/base SOURCES bytes.cpp PRIVATE sodium)\n",
    "crypto/base/bytes.cpp": '#include "crypto/base/bytes.h"\n#include <vector>\n',
    "crypto/frost/CMakeLists.txt": "quorate_module(crypto/frost SOURCES signer.cpp PUBLIC quorate::crypto_base)\n",
    "crypto/frost/signer.cpp":
        '#include "crypto/base/bytes.h"\n'
        "// std::chrono::steady_clock::now() and scalar_random stand in a comment here\n"
        'const char* help = "never call randombytes_buf()";\n'
        "const int many = 10'000;\n"
        "void f() { crypto_sign_seed_keypair(a, b, c); crypto_box_seal_open(d); runtime(0); }\n",
    "proto/wire/CMakeLists.txt": "quorate_module(proto/wire SOURCES decode.cpp PUBLIC quorate::crypto_frost protobuf::libprotobuf)\n",
    "proto/wire/decode.cpp": '#include "proto/wire/quorate.pb.h"\n#include <google/protobuf/message.h>\n',
    "proto/io/CMakeLists.txt": "quorate_module(proto/io SOURCES stream.cpp PUBLIC Boost::headers OpenSSL::SSL)\n",
    "proto/io/stream.cpp": "#include <boost/asio.hpp>\n#include <thread>\n",
    "node/core/CMakeLists.txt": "quorate_module(node/core SOURCES core.cpp PUBLIC quorate::proto_wire)\n",
    "node/core/core.cpp": '#include "proto/wire/decode.h"\n#include <mutex>\n',
    "node/custody/pkcs11/CMakeLists.txt": "quorate_module(node/custody/pkcs11 SOURCES worker.cpp)\n",
    "node/custody/pkcs11/worker.cpp": "#include <thread>\n#include <condition_variable>\n",
    "node/server/CMakeLists.txt": "quorate_module(node/server SOURCES server.cpp PUBLIC quorate::node_core quorate::proto_io)\n",
    "node/server/server.cpp": '#include <boost/asio.hpp>\n#include "node/core/core.h"\nauto t = std::chrono::steady_clock::now();\n',
    "client/signing/CMakeLists.txt": "quorate_module(client/signing SOURCES coordinator.cpp PUBLIC quorate::proto_wire)\n",
    "client/signing/coordinator.cpp": '#include "proto/wire/decode.h"\n',
    "sim/cli/CMakeLists.txt": "quorate_program(quorate-sim FOLDER sim/cli SOURCES main.cpp LINK quorate_sim_group)\n",
    "sim/world/CMakeLists.txt": "quorate_module(sim/world SOURCES queue.cpp)  # never quorate_sim_group\n",
    "tests/sim/crypto/CMakeLists.txt": "quorate_test(group_test SOURCES group_test.cpp LINK quorate_sim_group)\n",
    "tests/node/core/core_test.cpp": '#include "client/signing/coordinator.h"\n#include "node/core/core.h"\n',
}

# What is planted (file, line added at its end), and the words that the finding must have.
VIOLATIONS = [
    ("node/core/core.cpp", '#include "client/signing/coordinator.h"', "node/ must not include client/"),
    ("client/signing/coordinator.cpp", '#include "node/core/core.h"', "client/ must not include node/"),
    ("crypto/frost/signer.cpp", '#include "proto/wire/decode.h"', "crypto/ must not include proto/"),
    ("crypto/frost/signer.cpp", '#include "node/core/core.h"', "crypto/ must not include node/"),
    ("proto/wire/decode.cpp", '#include "node/core/core.h"', "proto/ must not include node/"),
    ("proto/wire/decode.cpp", '#include "client/signing/coordinator.h"', "proto/ must not include client/"),
    ("node/core/core.cpp", '#include "tests/support/world.h"', "the product knows no tests"),
    ("node/server/server.cpp", '#include "client/rpc/connection.h"', "node/ must not include client/"),
    ("crypto/frost/signer.cpp", "#include <boost/asio.hpp>", "a core must not include boost/asio.hpp"),
    ("proto/wire/decode.cpp", "#include <boost/asio/ssl.hpp>", "a core must not include boost/asio/ssl.hpp"),
    ("node/core/core.cpp", "#  include <boost/asio/post.hpp>", "a core must not include boost/asio/post.hpp"),
    ("node/core/core.cpp", "#include <boost/beast/http.hpp>", "a core must not include boost/beast/http.hpp"),
    ("node/custody/pkcs11/worker.cpp", "#include <boost/asio.hpp>", "a core must not include boost/asio.hpp"),
    ("client/signing/coordinator.cpp", "#include <sys/socket.h>", "a core must not include sys/socket.h"),
    ("client/signing/coordinator.cpp", '#include "proto/io/stream.h"', "drivers call cores"),
    ("node/server/status_page.cpp", "#include <thread>", "a core must not include <thread>"),
    ("node/server/log_messages.h", '#include "node/server/server.h"', "drivers call cores"),
    ("proto/io/ssh_keygen.cpp", "auto t = std::chrono::system_clock::now();", "a core reads no clock"),
    ("sim/cli/replay/replay.cpp", "SystemEntropy entropy;", "a core draws no randomness"),
    ("sim/world/disk.cpp", "SystemEntropy entropy;", "a core draws no randomness"),
    ("client/gateway/CMakeLists.txt", "target_link_libraries(x PUBLIC quorate::client_gateway_server)", "drivers call cores"),
    ("node/core/core.cpp", "#include <thread>", "a core must not include <thread>"),
    ("crypto/frost/signer.cpp", "#include <google/protobuf/message.h>", "protobuf has no canonical form"),
    ("crypto/frost/signer.cpp", '#include "messages/quorate.pb.h"', "protobuf has no canonical form"),
    ("proto/statement/statement.h", '#include "proto/wire/decode.h"', "protobuf has no canonical form"),
    ("node/core/core.cpp", "auto t = std::chrono::system_clock::now();", "a core reads no clock"),
    ("node/core/core.cpp", "auto t = Clock::now(); auto u = time(nullptr);", "a core reads no clock"),
    ("crypto/frost/signer.cpp", "std::random_device device;", "a core draws no randomness"),
    ("client/signing/coordinator.cpp", "void g() { randombytes_buf(p, 8); }", "a core draws no randomness"),
    ("node/core/core.cpp", "SystemEntropy entropy;", "a core draws no randomness"),
    ("node/core/core.cpp", "void g() { std::this_thread::sleep_for(d); }", "a core waits for nothing"),
    ("crypto/frost/signer.cpp", "void g() { crypto_box_seal(a, b); }", "crypto_box_seal draws its own key"),
    ("crypto/frost/signer.cpp", "void g() { crypto_box_keypair(a, b); }", "draws its own key"),
    ("crypto/frost/signer.cpp", "void g() { crypto_core_ed25519_scalar_random(a); }", "scalar_random"),
    ("client/operations/sign/sign.cpp", '#include "client/cli/base/console.h"', "an operation must not include"),
    ("client/operations/sign/sign.cpp", "#include <CLI/CLI.hpp>", "an operation must not include"),
    ("client/operations/sign/sign.cpp", "void g() { std::fputs(text, stderr); }", "an operation uses no terminal"),
    ("node/server/server.cpp", "std::ifstream in(path);", "read with a limit"),
    ("node/server/server.cpp", "void g() { std::getline(std::cin, line); }", "read with a limit"),
    ("node/server/server.cpp", "void g() { ::read(file, buffer, size); }", "read with a limit"),
    ("node/server/server.cpp", "auto value = nlohmann::json::parse(text);", "read JSON strictly"),
    ("platform/text/saved.cpp", '#include "proto/wire/decode.h"', "platform/ must not include proto/"),
    ("platform/text/saved.cpp", '#include "crypto/frost/signer.h"', "it knows nothing of Quorate"),
    ("node/core/CMakeLists.txt", "target_link_libraries(x PUBLIC quorate::client_signing)", "node/ must not link"),
    ("client/signing/CMakeLists.txt", "target_link_libraries(x PUBLIC quorate::node_core)", "client/ must not link"),
    ("crypto/base/CMakeLists.txt", "target_link_libraries(x PUBLIC quorate::proto_wire)", "crypto/ must not link"),
    ("crypto/frost/CMakeLists.txt", "target_link_libraries(x PUBLIC protobuf::libprotobuf)", "must not link protobuf::"),
    ("node/core/CMakeLists.txt", "target_link_libraries(x PUBLIC Boost::headers)", "sockets belong to drivers"),
    ("node/core/CMakeLists.txt", "target_link_libraries(x PUBLIC quorate::node_server)", "drivers call cores"),
    ("node/server/CMakeLists.txt", "target_link_libraries(x PRIVATE quorate_sim_group)", "the transparent group"),
    ("node/core/CMakeLists.txt", "target_sources(x PRIVATE $<TARGET_OBJECTS:quorate_sim_group>)", "the transparent group"),
    ("sim/world/CMakeLists.txt", "target_link_libraries(x PUBLIC quorate_sim_group)", "the transparent group"),
    ("node/custody/CMakeLists.txt", "target_link_libraries(x PRIVATE quorate_sim_hashes)", "stands in for libsodium"),
    ("crypto/base/CMakeLists.txt", "target_link_libraries(x PRIVATE quorate::crypto_frost)", "arrows run in a circle"),
    ("node/core/CMakeLists.txt", "quorate_module(node/kernel SOURCES a.cpp)", "must stand in the folder node/kernel"),
]


def load():
    sys.dont_write_bytecode = True  # nothing is left beside the script
    loader = importlib.machinery.SourceFileLoader("lint_modules", os.path.join(SCRIPTS, "lint-modules"))
    module = importlib.util.module_from_spec(importlib.util.spec_from_loader("lint_modules", loader))
    loader.exec_module(module)
    return module


class LintModules(unittest.TestCase):
    def test_says_nothing_about_a_clean_tree(self):
        with tempfile.TemporaryDirectory() as root:
            write(root, CLEAN)
            result = run("lint-modules", root)
            self.assertEqual((result.returncode, result.stdout, result.stderr), (0, "", ""))

    def test_fails_when_it_finds_something(self):
        with tempfile.TemporaryDirectory() as root:
            write(root, {"crypto/base/bytes.cpp": "#include <boost/asio.hpp>\n"})
            result = run("lint-modules", root)
            self.assertEqual((result.returncode, result.stderr), (1, ""))
            self.assertTrue(result.stdout.startswith("crypto/base/bytes.cpp:1: "), result.stdout)

    def test_finds_each_violation_at_its_line(self):
        lint_modules = load()
        for path, planted, words in VIOLATIONS:
            with self.subTest(path=path, planted=planted[:60]), tempfile.TemporaryDirectory() as root:
                before = CLEAN.get(path, "")
                write(root, {**CLEAN, path: before + planted + "\n"})
                lines = lint_modules.check(root)
                found = [line for line in lines if words in line]
                self.assertTrue(found, lines)
                if "circle" not in words:
                    self.assertTrue(found[0].startswith(f"{path}:{before.count(chr(10)) + 1}: "), found[0])


if __name__ == "__main__":
    unittest.main()
