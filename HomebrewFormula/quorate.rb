# The client for macOS. This repository is its own tap; docs/start/install.md has the commands.
class Quorate < Formula
  desc "Client for a certificate authority that splits its keys among machines"
  license "Apache-2.0"
  head "file://#{File.expand_path("..", __dir__)}", using: :git, branch: "main"

  depends_on "boost" => :build
  depends_on "cli11" => :build
  depends_on "cmake" => :build
  depends_on "nlohmann-json" => :build
  depends_on "pkgconf" => :build
  depends_on "abseil"
  depends_on "curl"
  depends_on "libidn2"
  depends_on "libsodium"
  depends_on macos: :sonoma
  depends_on "openssl@3"
  depends_on "protobuf"
  depends_on "simdjson"
  depends_on "tomlplusplus"

  def install
    system "cmake", "-S", ".", "-B", "build", "-DQUORATE_CLIENT_ONLY=ON", "-DQUORATE_PRECOMPILE=OFF", *std_cmake_args
    system "cmake", "--build", "build"
    system "cmake", "--install", "build"
  end

  test do
    system bin/"quorate", "join", "alice", "--home", testpath/"home", "--key", testpath/"key", "-o", "alice.card"
    assert_match "alice", (testpath/"alice.card").read
  end
end
