# shellcheck shell=bash
# security.md. authentication.sh has its section on authentication.

touch server.properties
start .
follow security.md "Secure a broker" 1
stop .
start .
follow security.md "Secure a broker" 2
export FASTLOG_COMMAND_CONFIG=admin.properties FASTLOG_BOOTSTRAP_SERVER=localhost:9093
sed 's/"admin"/"alice"/; s/a long password/another password/' admin.properties >alice.properties
echo paid | quietly fastlog produce orders --command-config alice.properties
expect "alice may write" paid fastlog consume orders
expect "but not read" "*TOPIC_AUTHORIZATION_FAILED*" fastlog consume orders --command-config alice.properties
expect "the audit log tells of it" "*User:alice is denied: Read on Topic 'orders'*" cat server.log
follow security.md Quotas
follow security.md "Grant and revoke permissions"

expect "metrics ask for a login" "*401*" curl -fsS localhost:9644/metrics
expect "and take one" "*fastlog_ready 1*" curl -fsS -u 'admin:a long password' localhost:9644/metrics
FILL='s/"\.\.\."/"a long password"/' follow console.md "Logging in"
stop .

openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=node -CA keys/ca.pem -CAkey keys/ca-key.pem -keyout - \
  -addext "subjectAltName=DNS:localhost,DNS:$HOSTNAME" -addext basicConstraints=CA:false >keys/node.pem 2>/dev/null
blocks properties security.md "Connections between nodes" >>server.properties
start .
expect "followed security.md: Connections between nodes" paid fastlog consume orders
