{{- /* Refuses the entries of `config` that would not reach the nodes as they were written. */ -}}
{{- $values := .Values -}}

{{- /* Keys that these values set on the command line or in variables, which win over server.properties. */ -}}
{{- $owners := dict -}}
{{- if $values.rack.enabled }}{{ $_ := set $owners "broker.rack" "rack.enabled" }}{{ end -}}
{{- if ($values.journal).enabled }}{{ $_ := set $owners "log.flush.journal.dir" "journal.enabled" }}{{ end -}}
{{- if $values.sasl.mechanisms }}{{ $_ := set $owners "sasl.enabled.mechanisms" "sasl.mechanisms" }}{{ end -}}
{{- if ($values.azure).secretName -}}
{{- range list "account.key" "sas.token" -}}
{{- $_ := set $owners (print "fastlog.remote.storage.azure." .) "azure.secretName" -}}
{{- end -}}
{{- end -}}
{{- if ($values.singleSignOn).issuerUrl -}}
{{- $keys := dict "issuerUrl" "issuer.url" "baseUrl" "base.url" "clientId" "client.id" -}}
{{- range $name, $key := merge $keys (dict "scopes" "scopes" "secretName" "client.secret") -}}
{{- if get $values.singleSignOn $name -}}
{{- $_ := set $owners (print "http.console.oidc." $key) (print "singleSignOn." $name) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* How the keys end whose values are texts. YAML reads off as false and 007 as 7, and keeps no trace of that. */ -}}
{{- $textEndings := `
  algorithm assignors aud audience auth certificates chain claim class client.id config configs console dir dirs
  endpoint excluded.topics file format hosts identity info iss issuer key key.id listeners location map mechanisms name
  names namespace overrides passphrase password pattern plan policy preference prefix protocol protocols rack racks
  region roles rules scope scopes secret servers service sub suites token type url users voters warehouse
` | trim -}}
{{- $textKey := regexReplaceAll `\s+` $textEndings "|" | replace "." `\.` | printf `\.(%s)$|^config\.providers` -}}
{{- /* Numbers and booleans, despite their endings. */ -}}
{{- $otherKey := `\.per\.data\.dir$|\.allow\.unverified\.` -}}

{{- range $key, $value := $values.config -}}
{{- $advice := "put the value in quotes, or use --set-string" -}}
{{- $takesText := and (regexMatch $textKey $key) (not (regexMatch $otherKey $key)) -}}
{{- if not (regexMatch `^\w[\w.-]*$` $key) -}}
{{- fail (printf "config: %q is not a key (expected letters, digits, '.', '_' and '-')" $key) -}}
{{- else if or (contains (print "\n  \"" $key "=") ($.Files.Get "files/start.sh")) (list "broker.id" "log.dir" | has $key) -}}
{{- fail (print "config: the chart sets " $key " itself") -}}
{{- else if hasKey $owners $key -}}
{{- fail (print "config: " (get $owners $key) " sets " $key " already; remove one of the two") -}}
{{- else if and $takesText (not (kindIs "string" $value)) -}}
{{- fail (print "config: " $key " takes a text, but Helm read " (toJson $value) "; " $advice) -}}
{{- else if and (kindIs "float64" $value) (ge (maxf $value (mulf $value -1)) 9007199254740992.0) -}}
{{- fail (print "config: Helm rounds a number as large as that of " $key "; " $advice) -}}
{{- end -}}
{{- end -}}
