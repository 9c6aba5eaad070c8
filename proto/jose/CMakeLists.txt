# JSON Web Keys and Signatures, read so that no two readers see two things in them.
# libcjose verifies, once our own checks have left nothing to guess.
quorate_module(proto/jose
  SOURCES algorithm.cpp jws.cpp key_file.cpp strict_json.cpp
  ALONE public_key.cpp  # a class of it holds one of the anonymous namespace, which g++ takes from the main file only
  PUBLIC quorate::crypto_base quorate::proto_ssh nlohmann_json::nlohmann_json
  PRIVATE quorate::crypto_ed25519 quorate::proto_layout quorate::proto_x509 quorate::platform_text ${QUORATE_CJOSE}
    OpenSSL::Crypto)
