// For each line ROOT CHAIN HOST CRL: "ok", or why not. The host - is a client, the CRL - none.
package main

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func read[T any](file string, parse func([]byte) (T, error)) (all []T) {
	for block, rest := pem.Decode(must(os.ReadFile(file))); block != nil; block, rest = pem.Decode(rest) {
		all = append(all, must(parse(block.Bytes)))
	}
	return all
}

func pool(file string) *x509.CertPool {
	certificates := x509.NewCertPool()
	certificates.AppendCertsFromPEM(must(os.ReadFile(file)))
	return certificates
}

func judge(root, chain, host, crl string) string {
	options := x509.VerifyOptions{Roots: pool(root), Intermediates: pool(chain), DNSName: host}
	if host == "-" {
		options.DNSName, options.KeyUsages = "", []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
	}
	paths, err := read(chain, x509.ParseCertificate)[0].Verify(options)
	if err != nil {
		return err.Error()
	}
	if crl == "-" {
		return "ok"
	}
	// Go leaves revocation to its callers. The root's CRL is the file's first.
	list, top := read(crl, x509.ParseRevocationList)[0], paths[0][len(paths[0])-2:]
	if err := list.CheckSignatureFrom(top[1]); err != nil {
		return err.Error()
	}
	for _, entry := range list.RevokedCertificates {
		if entry.SerialNumber.Cmp(top[0].SerialNumber) == 0 {
			return "revoked"
		}
	}
	return "ok"
}

func main() {
	for {
		var root, chain, host, crl string
		if _, err := fmt.Scanln(&root, &chain, &host, &crl); err != nil {
			return
		}
		fmt.Println(judge(root, chain, host, crl))
	}
}
