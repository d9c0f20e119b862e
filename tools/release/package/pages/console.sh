# shellcheck shell=bash
# console.md, without a browser.

touch server.properties
start .
eventually curl -fsS localhost:9644/ready
timeout 120 bash -euo pipefail -c "$(commands console.md "The JSON API")" >answers 2>errors &
eventually fastlog topic describe orders
eventually bash -c 'echo live-record | fastlog produce orders && grep live-record answers'
kill $!
expect "followed console.md: The JSON API" "*partitionsCount: 3*" fastlog topic describe orders --output yaml
expect "the API describes itself" '*"openapi"*' curl -fsS localhost:9644/api
