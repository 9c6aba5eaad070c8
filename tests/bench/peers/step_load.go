// step_load URL ROOT.PEM SECONDS asks step-ca for SSH user certificates over 32 connections, each with a token of its
// own, and prints how many came in a second. Without arguments it prints the provisioner's public key.
package main

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"sync/atomic"
	"time"
)

type object = map[string]any

var (
	key    = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	public = key.Public().(ed25519.PublicKey)
	encode = base64.RawURLEncoding.EncodeToString
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func ask(client *http.Client, url string) {
	now, id := time.Now().Unix(), make([]byte, 16)
	must(rand.Read(id))
	wish := object{"certType": "user", "keyID": "load", "principals": []string{"alice"}}
	claims := object{"iss": "load", "sub": "load", "aud": url, "iat": now, "exp": now + 300, "jti": encode(id), "step": object{"ssh": wish}}
	signed := encode([]byte(`{"alg":"EdDSA","kid":"load"}`)) + "." + encode(must(json.Marshal(claims)))
	wish["ott"] = signed + "." + encode(ed25519.Sign(key, []byte(signed)))
	wish["publicKey"] = append([]byte("\x00\x00\x00\x0bssh-ed25519\x00\x00\x00\x20"), public...)
	answer := must(client.Post(url, "application/json", bytes.NewReader(must(json.Marshal(wish)))))
	defer answer.Body.Close()
	if body := must(io.ReadAll(answer.Body)); answer.StatusCode != http.StatusCreated {
		log.Fatalf("%s: %s", answer.Status, body)
	}
}

func main() {
	if len(os.Args) != 4 {
		fmt.Println(encode(public))
		return
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(must(os.ReadFile(os.Args[2])))
	var done atomic.Int64
	for i := 0; i < 32; i++ {
		go func() {
			client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}}
			for {
				ask(client, os.Args[1]+"/1.0/ssh/sign")
				done.Add(1)
			}
		}()
	}
	time.Sleep(2 * time.Second)
	done.Store(0)
	began := time.Now()
	time.Sleep(must(time.ParseDuration(os.Args[3] + "s")))
	fmt.Println(float64(done.Load()) / time.Since(began).Seconds())
}
