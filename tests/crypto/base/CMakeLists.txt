quorate_test(crypto_base_test
  SOURCES base64url_test.cpp code_test.cpp expected_test.cpp hex_test.cpp open_enum_test.cpp plant_test.cpp printable_test.cpp
    result_test.cpp secret_bytes_test.cpp
  LINK quorate::crypto_base
  LABELS as_shipped)
