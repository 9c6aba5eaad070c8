// step_load URL ROOT.PEM CONNECTIONS RATE asks step-ca for SSH user certificates, each with a token of its own, until standard
// input ends: RATE a second, timed from when each was due, or with RATE 0 as fast as they come. As quorate-load does, it says
// `ready` after the first, and at the end its figures since a byte came on standard input. Without arguments it prints the
// provisioner's public key.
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
	"syscall"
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

// A request that finds no free connection keeps the time at which it was due.
func schedule(rate int) <-chan time.Time {
	due := make(chan time.Time)
	go func() {
		for next := time.Now(); ; next = next.Add(time.Second / time.Duration(rate)) {
			// Go's own timers wake an idle process only in whole milliseconds.
			for time.Until(next) > 0 {
				left := syscall.NsecToTimespec(int64(time.Until(next)))
				_ = syscall.Nanosleep(&left, nil)
			}
			due <- next
		}
	}()
	return due
}

func main() {
	if len(os.Args) != 5 {
		fmt.Println(encode(public))
		return
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(must(os.ReadFile(os.Args[2])))
	var (
		ready sync.Once
		lock  sync.Mutex
		waits []float64
		due   <-chan time.Time
	)
	if rate := must(strconv.Atoi(os.Args[4])); rate > 0 {
		due = schedule(rate)
	}
	for left := must(strconv.Atoi(os.Args[3])); left > 0; left-- {
		go func() {
			client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}}
			for {
				asked := time.Now()
				if due != nil {
					asked = <-due
				}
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
