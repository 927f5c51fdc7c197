// An auth callout service with the official libraries. It prints each request as one line of JSON.
// The password or token of a client selects the response; "pw" is correct.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"
)

var (
	url        = flag.String("url", "", "the server")
	creds      = flag.String("creds", "", "credentials file; without it, the user is auth")
	issuer     = flag.String("issuer", "", "seed that signs responses")
	userIssuer = flag.String("user-issuer", "", "seed that signs users")
	xkey       = flag.String("xkey", "", "curve seed, for encrypted requests")
	previous   []byte
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func decide(request *jwt.AuthorizationRequestClaims) []byte {
	signer, userSigner := must(nkeys.FromSeed([]byte(*issuer))), must(nkeys.FromSeed([]byte(*userIssuer)))
	response := jwt.NewAuthorizationResponseClaims(request.UserNkey)
	response.Audience = request.Server.ID
	user := jwt.NewUserClaims(request.UserNkey)
	user.Name, user.Audience = "ann", "APP"
	switch request.ConnectOptions.Password + request.ConnectOptions.Token {
	case "pw":
		user.Pub.Allow.Add("a", "c")
	case "defaults":
	case "replayed":
		return previous
	case "empty":
		return nil
	case "forged-response":
		signer = must(nkeys.CreateAccount())
	case "forged-user":
		userSigner = must(nkeys.CreateAccount())
	case "other-user":
		user.Subject = must(must(nkeys.CreateUser()).PublicKey())
	case "other-server":
		response.Audience = must(must(nkeys.CreateServer()).PublicKey())
	case "no-account":
		user.Audience = ""
	case "expired":
		user.Expires = 1
	case "websocket-only":
		user.AllowedConnectionTypes.Add(jwt.ConnectionTypeWebsocket)
	default:
		response.Error = "wrong password"
	}
	if response.Error == "" {
		response.Jwt = must(user.Encode(userSigner))
	}
	previous = []byte(must(response.Encode(signer)))
	return previous
}

func serve(message *nats.Msg) {
	token, serverKey := message.Data, message.Header.Get("Nats-Server-Xkey")
	var curve nkeys.KeyPair
	if *xkey != "" {
		curve = must(nkeys.FromSeed([]byte(*xkey)))
		token = must(curve.Open(token, serverKey))
	}
	request := must(jwt.DecodeAuthorizationRequestClaims(string(token)))
	results := jwt.CreateValidationResults()
	request.Validate(results)
	if !results.IsEmpty() || request.Issuer != request.Server.ID || request.Server.XKey != serverKey {
		log.Fatal("invalid request: ", request)
	}
	fmt.Println(string(must(json.Marshal(request))))
	response := decide(request)
	if curve != nil && response != nil {
		response = must(curve.Seal(response, serverKey))
	}
	must(0, message.Respond(response))
}

func main() {
	flag.Parse()
	login := nats.UserInfo("auth", "pw")
	if *creds != "" {
		login = nats.UserCredentials(*creds)
	}
	connection := must(nats.Connect(*url, login))
	must(connection.QueueSubscribe("$SYS.REQ.USER.AUTH", "auth", serve))
	must(0, connection.Flush())
	fmt.Println("ready")
	select {}
}
