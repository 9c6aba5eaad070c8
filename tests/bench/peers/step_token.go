// What step_load and step_fill share: the provisioner's key, and its tokens.
package main

import (
	"crypto/ed25519"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"log"
	"time"
)

type object = map[string]any

var (
	key    = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	public = key.Public().(ed25519.PublicKey)
	encode = base64.RawURLEncoding.EncodeToString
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

func wish() object {
	return object{"certType": "user", "keyID": "load", "principals": []string{"alice"}}
}

// A token that is good for one certificate, and its id.
func token(url string) (id string, text string) {
	now, random := time.Now().Unix(), make([]byte, 16)
	must(rand.Read(random))
	id = encode(random)
	claims := object{"iss": "load", "sub": "load", "aud": url, "iat": now, "exp": now + 300, "jti": id, "step": object{"ssh": wish()}}
	signed := encode([]byte(`{"alg":"EdDSA","kid":"load"}`)) + "." + encode(must(json.Marshal(claims)))
	return id, signed + "." + encode(ed25519.Sign(key, []byte(signed)))
}
