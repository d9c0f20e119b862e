# shellcheck shell=bash
# security.md, its section on authentication. Its three dots do as a password.

readonly heading="Set up SCRAM"
blocks properties security.md "$heading" 1 >server.properties
echo delegation.token.secret.key=secret >>server.properties
start .
follow security.md "$heading" 1 <<<...

fill=$(fastlog token create --command-config alice.properties --json | jq -r '"s|ID|\(.id)|; s|PASSWORD|\(.password)|"')
blocks properties security.md "Delegation tokens" | sed "$fill" >token.properties
expect "a token logs in" "created topic*" fastlog topic create orders --command-config token.properties
id=$(fastlog token list --command-config alice.properties --json | jq -r '.[0].id')
quietly fastlog token renew "$id" --command-config alice.properties
quietly fastlog token expire "$id" --command-config alice.properties
stop .

rm -r fastlog-data
blocks properties security.md "$heading" 2 >server.properties
FILL="s/CLUSTER_ID/$(fastlog storage random-uuid)/" follow security.md "$heading" 2
start .
sed s/alice/admin/ alice.properties >admin.properties
expect "the first user logs in" "*admin*" fastlog user list --command-config admin.properties
