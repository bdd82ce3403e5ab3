// As front.py.
package main

import (
	"log"
	"net/http"
	"os"
)

func main() {
	log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		call, _ := http.NewRequest("GET", "http://"+os.Args[1]+":8080"+request.RequestURI, nil)
		if context := request.Header.Get("traceparent"); context != "" && os.Args[2] == "passes" {
			call.Header.Set("traceparent", context)
		}
		answer, err := http.DefaultClient.Do(call)
		if err != nil {
			response.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		answer.Body.Close()
		response.WriteHeader(answer.StatusCode)
	})))
}
