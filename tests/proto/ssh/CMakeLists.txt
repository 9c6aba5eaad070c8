quorate_test(proto_ssh_test
  SOURCES armour_test.cpp certificate_check_test.cpp fixture.cpp key_text_test.cpp krl_test.cpp network_test.cpp
    openssh_samples_test.cpp spki_test.cpp
    ssh_buffer_test.cpp ssh_certificate_test.cpp ssh_key_test.cpp ssh_verify_test.cpp sshd_word_test.cpp sshsig_test.cpp
    stock_tools_test.cpp
  LINK quorate::proto_ssh OpenSSL::Crypto)
