#include "tests/client/keys/workshop.h"

namespace quorate::keys {
namespace {

using KeyFormats = Workshop;

constexpr const char* openssh_label = "OPENSSH PRIVATE KEY";
constexpr const char* mismatch = "does not match the public key";

std::string unhexed(const std::string& hex) { return std::string(text_of(from_hex(hex).value())); }

TEST_F(KeyFormats, EveryFormatGivesTheKnownSeed) {
  const std::map<std::string, std::string> formats = {
      {"openssh", "OpenSSH"},   {"pkcs8", "PKCS#8"},   {"openpgp", "OpenPGP"},
      {"minisign", "minisign"}, {"tauri", "minisign"}, {"nix", "Nix"}};
  for (const auto& [file, format] : formats) {
    const Result<Key> key = key_in(known_file(file));
    ASSERT_EQ(said(key), known_public) << file;
    EXPECT_EQ(testing::hex_of(key->seed), known_file("seed").substr(0, 64));
    EXPECT_EQ(key->format, format);
    EXPECT_EQ(key->public_file.empty(), file == "openssh" || file == "pkcs8");
    EXPECT_FALSE(key->holds_other_keys);
  }
  EXPECT_EQ(key_in(known_file("nix")).value().name, "cache.example.org-1");
}

TEST_F(KeyFormats, ReadsWhatSshKeygenMakes) {
  for (const std::string options :
       {"-N ''", "-N pw", "-N pw -Z aes128-cbc", "-N pw -Z aes192-ctr", "-N pw -Z 3des-cbc"}) {
    sh("rm -f k; ssh-keygen -q -t ed25519 -a 1 -f k " + options);
    EXPECT_EQ(outcome(content("k")), public_key_by("cut -d' ' -f2 k.pub | base64 -d")) << options;
  }
}

TEST_F(KeyFormats, ReadsWhatOpensslMakes) {
  sh("openssl genpkey -algorithm ed25519 -out k");
  const std::string wanted = public_key_by("openssl pkey -in k -pubout -outform DER");
  for (const std::string options :
       {"-nocrypt", "-nocrypt -outform DER", "", "-outform DER", "-scrypt", "-v1 PBE-SHA1-3DES"}) {
    EXPECT_EQ(outcome(sh("openssl pkcs8 -topk8 -in k -passout pass:pw " + options)), wanted)
        << options;
  }
  EXPECT_EQ(outcome(sh("openssl req -x509 -key k -subj /CN=a; openssl pkey -in k -text")), wanted);
}

TEST_F(KeyFormats, ReadsTheRsaKeyOfACaInEveryFormOfOpenssl) {
  sh("openssl genrsa -out k 2048");
  const std::string modulus =
      sh("openssl rsa -in k -noout -modulus | cut -d= -f2 | tr A-F a-f | tr -d '\\n'");
  const auto read_from = [&](const std::string& command) {
    return testing::meaning(
        read_rsa({folder.write("given", sh(command)), passphrase}),
        [](const auto& key) { return key ? to_hex(key->modulus()) : "not RSA"; });
  };
  for (const char* command :
       {"openssl req -x509 -key k -subj /CN=a; openssl rsa -in k -text",
        "openssl rsa -in k -traditional -outform DER",
        "openssl rsa -in k -traditional -des3 -passout pass:pw | sed 's/$/\\r/'",
        "openssl pkcs8 -topk8 -in k -passout pass:pw -outform DER"}) {
    EXPECT_EQ(read_from(command), modulus) << command;
  }
  const std::map<std::string, std::string> others = {
      {"openssl rsa -in k -traditional -aes128 -passout pass:other", "wrong passphrase"},
      {"openssl rsa -in k -pubout", "a public key"},
      {"cat k k", "more than one"},
      {"openssl pkcs12 -export -nocerts -inkey k -passout pass:pw", "openssl pkcs12"},
      {"openssl genrsa 1024", "not 1024"},
      {"openssl genrsa -3 2048", "65537"},
      {"openssl ecparam -genkey -name prime256v1", "is ECDSA"},
      {"openssl genpkey -algorithm ed25519", "not RSA"}};
  for (const auto& [command, words] : others)
    EXPECT_THAT(read_from(command), HasSubstr(words)) << command;
}

TEST_F(KeyFormats, ReadsWhatMinisignMakesAndNamesItAlike) {
  sh("minisign -G -W -s k -p k.pub");
  const std::string wanted = public_key_by("tail -1 k.pub | base64 -d");
  for (const char* saved : {"cat k", "fold -w 72 k", "base64 k", "base64 -w0 k"}) {
    EXPECT_EQ(outcome(sh(saved)), wanted) << saved;
  }
  EXPECT_EQ(key_in(content("k")).value().name,
            sh("printf %16s $(head -1 k.pub | sed 's/.* //') | tr ' ' 0"));
}

TEST_F(KeyFormats, FilesAsPeopleSaveThemGiveTheKey) {
  sh("minisign -G -W -s m -p m.pub; ssh-keygen -q -t ed25519 -N '' -f s");
  for (const std::string& text :
       {content("s"), content("m"), sh("openssl genpkey -algorithm ed25519"),
        testing::each(known_file("openpgp"), "-\n\n", "-\nComment: a: b\n\n"),
        " " + known_file("nix"), " " + sh("base64 -w0 m; echo")}) {
    SCOPED_TRACE(text);
    testing::expect_same_from_others(text, testing::Blanks::separate,
                                     [&](const std::string& saved) { return outcome(saved); });
  }
}

TEST_F(KeyFormats, ASeedThatDoesNotGiveThePublicKeyIsRefused) {
  const std::string seed = known_file("seed").substr(0, 64);
  const std::string other = "00" + seed.substr(2);
  const auto version_2 = [&](const std::string& with) {
    return unhexed("3051020101300506032b657004220420" + with + "812100" + known_public);
  };
  EXPECT_EQ(outcome(version_2(seed)), known_public);
  EXPECT_THAT(outcome(version_2(other)), HasSubstr(mismatch));
  EXPECT_THAT(outcome(testing::each(known_file("nix"), "+0px", "+1px")), HasSubstr(mismatch));

  sh("minisign -G -W -s m -p m.pub; ssh-keygen -q -t ed25519 -N '' -f s");
  Bytes openssh = ssh::from_armour(openssh_label, content("s"), 4096).value();
  openssh.at(170) ^= 1;  // the seed begins at 161
  EXPECT_THAT(outcome(ssh::armour(openssh_label, openssh)), HasSubstr(mismatch));
  std::string minisign = sh("tail -1 m | base64 -d");
  minisign.at(70) ^= 1;  // at 62
  EXPECT_THAT(outcome(ssh::to_base64(bytes_of(minisign))), HasSubstr("damaged"));
}

TEST_F(KeyFormats, WhatIsNoEd25519PrivateKeyIsNamed) {
  sh("ssh-keygen -q -t ed25519 -N '' -f s; openssl genpkey -algorithm ed25519 -out p; "
     "minisign -G -W -s m -p m.pub; openssl genrsa -out r 1024");
  const std::vector<std::pair<const char*, const char*>> cases = {
      {"cat s.pub", "is a public key"},
      {"cat m.pub", "is a public key"},
      {"base64 m.pub", "is a public key"},
      {"printf cache-1:; head -c 32 s | base64", "is a public key"},
      {"openssl pkey -in p -pubout", "is a public key"},
      {"openssl pkey -in p -pubout -outform DER", "is a public key"},
      {"ssh-keygen -q -s s -I a s.pub; cat s-cert.pub", "is a certificate"},
      {"openssl req -x509 -key p -subj /CN=a", "is a certificate"},
      {"openssl req -x509 -key p -subj /CN=a -outform DER", "is a certificate"},
      {"ssh-keygen -Y sign -n a -f s", "is a signature"},
      {"ssh-keygen -q -t rsa -b 1024 -a 1 -N other -f a; cat a", "is RSA"},
      {"ssh-keygen -q -t ecdsa -N '' -f b; cat b", "is ECDSA"},
      {"cat r", "is RSA"},
      {"openssl rsa -in r -traditional", "is RSA"},
      {"openssl rsa -in r -traditional -outform DER", "is RSA"},
      {"openssl ecparam -genkey -name prime256v1", "is ECDSA"},
      {"openssl genpkey -algorithm x25519", "is X25519"},
      {"openssl pkcs12 -export -nocerts -inkey p -passout pass:pw", "openssl pkcs12"},
      {"ssh-keygen -q -t ed25519 -a 1 -N pw -Z aes256-gcm@openssh.com -f c; cat c", "-p -Z"},
      {"echo PuTTY-User-Key-File-3: ssh-ed25519", "puttygen"},
      {"cat s p", "more than one"},
      {"cat m r", "more than one"},
      {"cat s; openssl pkey -in p -outform DER", "binary data"},
      {"openssl pkey -in p -outform DER; cat s", "not one whole"},
      {"head -3 s", "END is missing"},
      {"sed 1d s", "BEGIN is missing"},
      {"sed 3d s", "damaged"},
      {"head -c 200 m", "damaged"},
      {"true", "is empty"},
      {"head -c 400 /dev/zero", "only zeros"},
      {"echo hello", "no private key"}};
  for (const auto& [command, cause] : cases) {
    const Result<Key> key = key_in(sh(command));
    EXPECT_EQ(code_of(key), Code::malformed) << command;
    EXPECT_THAT(said(key), AllOf(HasSubstr("/given: "), HasSubstr(cause))) << command;
  }
  // ssh-keygen makes a real one only with a token.
  const std::string handle = testing::each(sh("grep -v - s | base64 -d"), "ssh-ed", "sk-ssh");
  EXPECT_THAT(outcome(ssh::armour(openssh_label, bytes_of(handle))), HasSubstr("FIDO"));
  EXPECT_THAT(outcome(content("s"), "0123456789ABCDEF"), HasSubstr("leave it out"));
}

TEST_F(KeyFormats, WhatIsNoSmallFileIsNamed) {
  sh("mkfifo pipe; truncate -s 1G huge");
  EXPECT_THAT(said(read_key_file({folder.path()})), HasSubstr("a folder"));
  EXPECT_THAT(said(read_key_file({folder / "pipe"})), HasSubstr("a pipe"));
  EXPECT_THAT(said(read_key_file({folder / "huge"})), HasSubstr("larger than 4 MiB"));
  EXPECT_THAT(said(read_key_file({folder / "none"})), HasSubstr("No such file"));
}

TEST_F(KeyFormats, AbsurdCostsAreRefusedBeforeAPassphraseIsWanted) {
  passphrase = folder / "none";
  Bytes openssh = ssh::from_armour(openssh_label, known_file("openssh"), 4096).value();
  openssh.at(63) = 0x7f;  // the top of the rounds
  EXPECT_EQ(code_of(key_in(ssh::armour(openssh_label, openssh))), Code::too_large);

  folder.write("m", known_file("minisign"));
  for (const std::size_t top : {45U, 53U}) {  // of the operations, of the memory
    std::string minisign = sh("tail -1 m | base64 -d");
    minisign.at(top) = 1;
    EXPECT_EQ(code_of(key_in(ssh::to_base64(bytes_of(minisign)))), Code::too_large);
  }

  // Two bytes of the salt go to the iterations.
  const std::string pkcs8 =
      to_hex(ssh::from_armour("ENCRYPTED PRIVATE KEY", known_file("pkcs8"), 4096).value());
  EXPECT_EQ(code_of(key_in(unhexed(testing::each(pkcs8, "040858ac72cb640320e502020800",
                                                 "040658ac72cb640302047fffffff")))),
            Code::too_large);
  EXPECT_EQ(code_of(key_in(sh("openssl genpkey -algorithm ed25519 | openssl pkcs8 -topk8 -scrypt "
                              "-scrypt_N 2 -scrypt_p 1000 -passout pass:pw"))),
            Code::too_large);
}

}  // namespace
}  // namespace quorate::keys
