// Writes as many bytes as its second argument says into a buffer of 16, for hardening_test.py.

#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string_view>
#include <vector>

int main(int count, char** words) {
  if (count != 3) return 2;
  const std::string_view where = words[1];
  const std::size_t size = std::strtoul(words[2], nullptr, 10);
  if (where == "stack") {
    char buffer[16];
    std::memset(buffer, 'x', size);
    return std::fwrite(buffer, 1, 16, stdout) == 16 ? 0 : 1;
  }
  if (where == "heap") {  // whose size the compiler does not know: that takes level 3
    void* buffer = std::malloc(4 * where.size());
    if (buffer == nullptr) return 1;
    std::memset(buffer, 'x', size);
    const std::size_t written = std::fwrite(buffer, 1, 16, stdout);
    std::free(buffer);
    return written == 16 ? 0 : 1;
  }
  std::vector<char> buffer(16);
  for (std::size_t at = 0; at < size; ++at) buffer[at] = 'x';
  return std::fwrite(buffer.data(), 1, 16, stdout) == 16 ? 0 : 1;
}
