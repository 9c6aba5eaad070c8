# Against a real SoftHSM: threads and tokens, so under tsan as well.
quorate_test(node_custody_pkcs11_test
  SOURCES fault_shim.cpp fault_shim_test.cpp maker_rules.cpp makers_test.cpp pin_rules_test.cpp pulse_test.cpp token_fixture.cpp token_loss_test.cpp
    rsa_shares_test.cpp shared_token_test.cpp token_test.cpp uri_test.cpp
  LINK quorate::node_custody_pkcs11 PkgConfig::p11kit
  LABELS tsan)
# A program of its own: SoftHSM reads its configuration once for each process.
quorate_test(node_custody_softhsm_test
  SOURCES softhsm_test.cpp
  LINK quorate::node_custody_pkcs11)
