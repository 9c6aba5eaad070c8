// acme_load DIRECTORY ROOTS.PEM AT_ONCE SECONDS MOST orders certificates from an ACME server, until the time is over or
// it has MOST, and prints its figures as JSON. It answers http-01 on port 80, and verifies each certificate.
//
// Subscriber N has an account, a connection and the address 127.0.1.N, to which *.hN.corp.example must resolve.
package main

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"sort"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

const (
	subscribers = 64
	patience    = 30 * time.Second
)

type object = map[string]any

// An order, an authorization or a challenge.
type resource struct {
	Status, Finalize, Certificate, Type, URL, Token string
	Authorizations                                  []string
	Challenges                                      []resource
}

type subscriber struct {
	number                     int
	client                     *http.Client
	accountKey, serverKey      *ecdsa.PrivateKey
	thumbprint, account, nonce string
	jwk                        object
}

var (
	encode    = base64.RawURLEncoding.EncodeToString
	roots     = x509.NewCertPool()
	proofs    sync.Map // by path
	directory struct{ NewNonce, NewAccount, NewOrder string }
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func (s *subscriber) send(method, url string, body []byte) (http.Header, []byte) {
	request := must(http.NewRequest(method, url, bytes.NewReader(body)))
	request.Header.Set("Content-Type", "application/jose+json")
	answer := must(s.client.Do(request))
	defer answer.Body.Close()
	content := must(io.ReadAll(answer.Body))
	if answer.StatusCode >= 300 {
		log.Fatalf("%s: %s: %s", url, answer.Status, content)
	}
	s.nonce = answer.Header.Get("Replay-Nonce")
	return answer.Header, content
}

// Without a payload it is a POST-as-GET.
func (s *subscriber) post(url string, payload object) (http.Header, []byte) {
	header := object{"alg": "ES256", "url": url, "nonce": s.nonce}
	if s.account == "" {
		header["jwk"] = s.jwk
	} else {
		header["kid"] = s.account
	}
	protected, content := encode(must(json.Marshal(header))), ""
	if payload != nil {
		content = encode(must(json.Marshal(payload)))
	}
	digest := sha256.Sum256([]byte(protected + "." + content))
	first, second, err := ecdsa.Sign(rand.Reader, s.accountKey, digest[:])
	check(err)
	signature := append(first.FillBytes(make([]byte, 32)), second.FillBytes(make([]byte, 32))...)
	return s.send("POST", url, must(json.Marshal(object{"protected": protected, "payload": content, "signature": encode(signature)})))
}

func (s *subscriber) ask(url string, payload object) (found resource, location string) {
	header, content := s.post(url, payload)
	check(json.Unmarshal(content, &found))
	if found.Status == "invalid" {
		log.Fatalf("%s: %s", url, content)
	}
	return found, header.Get("Location")
}

// Retry-After counts whole seconds, and would hide how fast a server is. So the pauses are shorter: they begin at 2 ms,
// and grow with the wait, so that a busy server is not kept busy by them.
func (s *subscriber) await(found resource, url string) resource {
	for began := time.Now(); found.Status != "valid"; found, _ = s.ask(url, nil) {
		if time.Since(began) > patience {
			log.Fatalf("%s stays %s", url, found.Status)
		}
		time.Sleep(2*time.Millisecond + time.Since(began)/2)
	}
	return found
}

func register(number int, url string) *subscriber {
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 1, byte(number))}}
	transport := &http.Transport{DialContext: dialer.DialContext, TLSClientConfig: &tls.Config{RootCAs: roots}}
	s := &subscriber{number: number, client: &http.Client{Transport: transport, Timeout: patience},
		accountKey: must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader)),
		serverKey:  must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))}
	s.jwk = object{"kty": "EC", "crv": "P-256",
		"x": encode(s.accountKey.X.FillBytes(make([]byte, 32))), "y": encode(s.accountKey.Y.FillBytes(make([]byte, 32)))}
	digest := sha256.Sum256(must(json.Marshal(s.jwk))) // Marshal sorts the members, as RFC 7638 asks
	s.thumbprint = encode(digest[:])
	_, content := s.send("GET", url, nil)
	check(json.Unmarshal(content, &directory))
	s.send("HEAD", directory.NewNonce, nil)
	_, s.account = s.ask(directory.NewAccount, object{"termsOfServiceAgreed": true})
	return s
}

func (s *subscriber) prove(url string) {
	authorization, _ := s.ask(url, nil)
	for _, challenge := range authorization.Challenges {
		if challenge.Type == "http-01" {
			path := "/.well-known/acme-challenge/" + challenge.Token
			proofs.Store(path, challenge.Token+"."+s.thumbprint)
			answered, _ := s.ask(challenge.URL, object{})
			s.await(answered, url)
			proofs.Delete(path)
			return
		}
	}
	log.Fatalf("%s offers no http-01", url)
}

func (s *subscriber) verify(chain []byte, name string) {
	block, issuers := pem.Decode(chain)
	if block == nil {
		log.Fatalf("%s got no certificate: %s", name, chain)
	}
	leaf := must(x509.ParseCertificate(block.Bytes))
	options := x509.VerifyOptions{DNSName: name, Roots: roots, Intermediates: x509.NewCertPool()}
	options.Intermediates.AppendCertsFromPEM(issuers)
	must(leaf.Verify(options))
	if !s.serverKey.PublicKey.Equal(leaf.PublicKey) {
		log.Fatalf("the certificate of %s has another key", name)
	}
}

// Each name is new, so that no server can use an authorization twice.
func (s *subscriber) order() {
	name := fmt.Sprintf("n%d.h%d.corp.example", time.Now().UnixNano(), s.number)
	order, url := s.ask(directory.NewOrder, object{"identifiers": []object{{"type": "dns", "value": name}}})
	s.prove(order.Authorizations[0])
	csr := must(x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{DNSNames: []string{name}}, s.serverKey))
	order, _ = s.ask(order.Finalize, object{"csr": encode(csr)})
	_, chain := s.post(s.await(order, url).Certificate, nil)
	s.verify(chain, name)
}

func serveProofs() {
	server := &http.Server{Handler: http.HandlerFunc(func(answer http.ResponseWriter, request *http.Request) {
		if proof, found := proofs.Load(request.URL.Path); found {
			fmt.Fprint(answer, proof)
		} else {
			http.NotFound(answer, request)
		}
	})}
	server.SetKeepAlivesEnabled(false) // each name is new, so no connection would serve twice
	for number := 1; number <= subscribers; number++ {
		go server.Serve(must(net.Listen("tcp", fmt.Sprintf("127.0.1.%d:80", number))))
	}
}

func main() {
	if len(os.Args) != 6 {
		log.Fatal("usage: acme_load DIRECTORY ROOTS.PEM AT_ONCE SECONDS MOST")
	}
	roots.AppendCertsFromPEM(must(os.ReadFile(os.Args[2])))
	atOnce, period, most := must(strconv.Atoi(os.Args[3])), must(time.ParseDuration(os.Args[4]+"s")), must(strconv.Atoi(os.Args[5]))
	serveProofs()
	idle := make(chan *subscriber, subscribers)
	for number := 1; number <= subscribers; number++ {
		idle <- register(number, os.Args[1])
	}

	var begun atomic.Int64
	var workers sync.WaitGroup
	times := make(chan float64, most)
	began := time.Now()
	for i := 0; i < atOnce; i++ {
		workers.Add(1)
		go func() {
			defer workers.Done()
			for time.Since(began) < period && begun.Add(1) <= int64(most) {
				s, start := <-idle, time.Now()
				s.order()
				times <- time.Since(start).Seconds() * 1000
				idle <- s
			}
		}()
	}
	workers.Wait()
	seconds := time.Since(began).Seconds()
	close(times)
	var all []float64
	for ms := range times {
		all = append(all, ms)
	}
	sort.Float64s(all)
	check(json.NewEncoder(os.Stdout).Encode(object{"orders": len(all), "seconds": seconds, "median_ms": all[len(all)/2]}))
}
