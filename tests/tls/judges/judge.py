"""For each line ROOT CHAIN HOST CRL: "ok", or why not. Servers only, and without CRLs."""

import pathlib
import sys

from cryptography import x509
from cryptography.x509.verification import PolicyBuilder, Store, VerificationError

for line in sys.stdin:
    *files, host, _ = line.split()
    roots, chain = (x509.load_pem_x509_certificates(pathlib.Path(file).read_bytes()) for file in files)
    try:
        PolicyBuilder().store(Store(roots)).build_server_verifier(x509.DNSName(host)).verify(chain[0], chain[1:])
        print("ok")
    except VerificationError as why:
        print(why)
