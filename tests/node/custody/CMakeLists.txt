quorate_test(node_custody_test
  SOURCES sealed_blob_test.cpp ceremony_test.cpp memory_test.cpp nonce_pool_test.cpp pin_test.cpp signing_test.cpp
          file_backend_test.cpp
  LINK quorate::node_custody
  LABELS tsan)
