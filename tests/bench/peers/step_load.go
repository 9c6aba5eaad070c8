// step_load URL ROOT.PEM CONNECTIONS asks step-ca for SSH user certificates, each with a token of its own, until standard
// input ends. As quorate-load does, it says `ready` after the first, and at the end its figures since a byte came on
// standard input. Without arguments it prints the provisioner's public key.
package main

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strconv"
	"sync"
	"time"
)

func ask(client *http.Client, url string) {
	request := wish()
	_, request["ott"] = token(url)
	request["publicKey"] = append([]byte("\x00\x00\x00\x0bssh-ed25519\x00\x00\x00\x20"), public...)
	answer := must(client.Post(url, "application/json", bytes.NewReader(must(json.Marshal(request)))))
	defer answer.Body.Close()
	if body := must(io.ReadAll(answer.Body)); answer.StatusCode != http.StatusCreated {
		log.Fatalf("%s: %s", answer.Status, body)
	}
}

func msSince(then time.Time) float64 { return 1000 * time.Since(then).Seconds() }

func main() {
	if len(os.Args) != 4 {
		fmt.Println(encode(public))
		return
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(must(os.ReadFile(os.Args[2])))
	var (
		ready sync.Once
		lock  sync.Mutex
		waits []float64
	)
	for left := must(strconv.Atoi(os.Args[3])); left > 0; left-- {
		go func() {
			client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}}
			for {
				asked := time.Now()
				ask(client, os.Args[1]+"/1.0/ssh/sign")
				ready.Do(func() { fmt.Println("ready") })
				lock.Lock()
				waits = append(waits, msSince(asked))
				lock.Unlock()
			}
		}()
	}
	for began := time.Now(); ; began = time.Now() {
		_, ended := os.Stdin.Read(make([]byte, 1))
		lock.Lock()
		if ended != nil {
			check(json.NewEncoder(os.Stdout).Encode(object{"ms": msSince(began), "failed": 0, "waits_ms": waits}))
			return
		}
		waits = nil
		lock.Unlock()
	}
}
