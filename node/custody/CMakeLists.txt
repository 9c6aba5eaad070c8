# Operations on a node's secrets, over whatever holds its keys: a token, or files under a passphrase. The rest of the
# node asks for these and never sees a share.
quorate_module(node/custody
  SOURCES backend.cpp ceremony.cpp custody.cpp file_backend.cpp memory.cpp nonce_pool.cpp pin.cpp planted.cpp
          rsa.cpp sealed_blob.cpp signing.cpp
  ALONE guarded.cpp  # the simulator links another in its place
  PUBLIC quorate::crypto_base quorate::crypto_ed25519 quorate::crypto_frost quorate::crypto_rsa quorate::proto_ceremony
  PRIVATE quorate::platform_os quorate::platform_text quorate::proto_encoding sodium)
