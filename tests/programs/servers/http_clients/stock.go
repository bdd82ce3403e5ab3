// stock continues|ignores: a traced service that accepts an upgrade to HTTP/2. It continues its caller's trace or not.
package main

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/h2c"
)

func newID(bytes int) string {
	id := make([]byte, bytes)
	rand.Read(id)
	return hex.EncodeToString(id)
}

func serve(response http.ResponseWriter, request *http.Request) {
	trace, parent, start := newID(16), "", time.Now().UnixNano()
	if parts := strings.Split(request.Header.Get("traceparent"), "-"); len(parts) == 4 && os.Args[1] == "continues" {
		trace, parent = parts[1], parts[2]
	}
	io.Copy(io.Discard, request.Body)
	export := fmt.Sprintf(`{"resourceSpans":[{"scopeSpans":[{"spans":[{"traceId":%q,"spanId":%q,"parentSpanId":%q,`+
		`"name":"GET","kind":2,"startTimeUnixNano":"%d","endTimeUnixNano":"%d"}]}]}]}`,
		trace, newID(8), parent, start, time.Now().UnixNano())
	go func() {
		url := os.Getenv("OTEL_EXPORTER_OTLP_ENDPOINT") + "/v1/traces"
		if answer, err := http.Post(url, "application/json", strings.NewReader(export)); err == nil {
			answer.Body.Close()
		}
	}()
}

func main() {
	log.Fatal(http.ListenAndServe(":8080", h2c.NewHandler(http.HandlerFunc(serve), &http2.Server{})))
}
