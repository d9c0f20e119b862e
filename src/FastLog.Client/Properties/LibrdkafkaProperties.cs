using System.Globalization;
using FastLog.Security.Authentication;
using FastLog.Security.Properties;

namespace FastLog.Client.Properties;

/// <summary>Translates the properties of librdkafka and Confluent.Kafka into those of the Java client.</summary>
internal sealed class LibrdkafkaProperties
{
    private const string OAuth = "sasl.oauthbearer.";
    private const string JavaOAuth = "org.apache.kafka.common.security.oauthbearer.";
    private const string Never = "2147483647";

    // They tune that library's queues, sockets, logs and callbacks, and change no record and no protection.
    private static readonly string[] Harmless =
    [
        "api.version.request", "api.version.request.timeout.ms", "api.version.fallback.ms", "broker.version.fallback",
        "broker.address.ttl", "broker.address.family", "message.copy.max.bytes", "receive.message.max.bytes",
        "topic.metadata.refresh.fast.interval.ms", "topic.metadata.refresh.sparse", "topic.metadata.propagation.max.ms",
        "metadata.recovery.strategy", "metadata.recovery.rebootstrap.trigger.ms", "socket.timeout.ms",
        "socket.send.buffer.bytes", "socket.receive.buffer.bytes", "socket.keepalive.enable", "socket.nagle.disable",
        "socket.max.fails", "debug", "log_level", "log.level", "log.queue", "log.thread.name", "log.connection.close",
        "statistics.interval.ms", "enable.random.seed", "internal.termination.signal", "coordinator.query.interval.ms",
        "queued.min.messages", "queued.max.messages.kbytes", "fetch.error.backoff.ms", "fetch.queue.backoff.ms",
        "enable.auto.offset.store", "enable.partition.eof", "queue.buffering.max.messages",
        "queue.buffering.backpressure.threshold", "sticky.partitioning.linger.ms", "compression.level",
        "delivery.report.only.error", "sasl.kerberos.min.time.before.relogin", "sasl.oauthbearer.method",
        "cancellation.delay.max.ms", "consume.result.fields", "delivery.report.fields", "enable.background.poll",
        "enable.delivery.reports",
    ];

    // This client always behaves so. Any other value stays, and is refused.
    private static readonly (string Key, string Value)[] Implied =
    [
        ("enable.ssl.certificate.verification", "true"), ("enable.gapless.guarantee", "false"),
        ("enable.sasl.oauthbearer.unsecure.jwt", "false"), ("group.protocol.type", "consumer"),
        ("ssl.ca.location", "probe"), ("ssl.ca.certificate.stores", "Root"), ("https.ca.location", "probe"),
        (OAuth + "grant.type", "client_credentials"), (OAuth + "grant.type", "ClientCredentials"),
        (OAuth + "metadata.authentication.type", "none"),
    ];

    // With the names of Confluent.Kafka's enums, as an appsettings.json has them.
    private static readonly (string Key, string Value, string Java)[] Values =
    [
        ("acks", "Leader", "1"), ("acks", "None", "0"),
        ("auto.offset.reset", "smallest", "earliest"), ("auto.offset.reset", "beginning", "earliest"),
        ("auto.offset.reset", "largest", "latest"), ("auto.offset.reset", "end", "latest"),
        ("auto.offset.reset", "error", "none"), ("ssl.endpoint.identification.algorithm", "none", ""),
        ("security.protocol", "SaslSsl", "SASL_SSL"), ("security.protocol", "SaslPlaintext", "SASL_PLAINTEXT"),
        ("sasl.mechanism", "ScramSha256", "SCRAM-SHA-256"), ("sasl.mechanism", "ScramSha512", "SCRAM-SHA-512"),
        ("isolation.level", "ReadCommitted", "read_committed"),
        ("isolation.level", "ReadUncommitted", "read_uncommitted"),
        ("partition.assignment.strategy", "CooperativeSticky", "cooperative-sticky"),
        ("partitioner", "ConsistentRandom", "consistent_random"), ("partitioner", "Murmur2Random", "murmur2_random"),
        (OAuth + "jwt.retriever.class", "JwtBearer", JavaOAuth + "JwtBearerJwtRetriever"),
        (OAuth + "jwt.retriever.class", "urn:ietf:params:oauth:grant-type:jwt-bearer",
            JavaOAuth + "JwtBearerJwtRetriever"),
    ];

    // Java's client has these too, or the manual offers them as this client's own.
    private static readonly string[] CommonNames =
    [
        "metadata.recovery.strategy", "metadata.recovery.rebootstrap.trigger.ms",
        "sasl.kerberos.min.time.before.relogin", "sasl.username", "sasl.password", OAuth + "extensions",
    ];

    private readonly Dictionary<string, string> _properties;
    private readonly Dictionary<string, string> _givenNames = [];

    /// <exception cref="FormatException">Two names of one setting disagree, or a file cannot be read.</exception>
    public LibrdkafkaProperties(IReadOnlyDictionary<string, string> given)
    {
        _properties = given
            .Where(one => !Harmless.Contains(one.Key) && !one.Key.StartsWith("dotnet.", StringComparison.Ordinal))
            .ToDictionary();
        foreach (var (key, _) in Implied.Where(one => Has(one.Key, one.Value)))
        {
            _properties.Remove(key);
        }

        RenameAll();
        foreach (var (key, _, java) in Values.Where(one => Has(one.Key, one.Value)))
        {
            _properties[key] = java;
        }

        if (!_properties.ContainsKey("sasl.jaas.config"))
        {
            AddLogin();
        }

        var spelled = Values.Where(one => IsSame(one.Value, given.GetValueOrDefault(one.Key))).Select(one => one.Key);
        Telltale = given.Keys.Except(_properties.Keys).Except(CommonNames).Concat(spelled)
            .FirstOrDefault(key => !string.IsNullOrWhiteSpace(given[key]));
    }

    /// <summary>A property whose name or value only librdkafka knows, or null.</summary>
    public string? Telltale { get; }

    /// <summary>All properties, under Java's names where Java has one.</summary>
    public IReadOnlyDictionary<string, string> Translated => _properties;

    /// <summary>A message that begins with a key, with the name that the user has written.</summary>
    public string AsGiven(string message) =>
        message.Split(':', 2) is [var key, var rest] && _givenNames.TryGetValue(key, out var name)
            ? $"{name}:{rest}"
            : message;

    // What is no number stays as it is, for the reader to refuse.
    private static string Scaled(string text, int factor) =>
        double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            ? Math.Ceiling(number * factor).ToString("F0", CultureInfo.InvariantCulture)
            : text;

    private static bool IsSame(string value, string? given) =>
        value.Equals(given?.Trim(), StringComparison.OrdinalIgnoreCase);

    private void RenameAll()
    {
        Rename("metadata.broker.list", "bootstrap.servers");
        Rename("max.in.flight", "max.in.flight.requests.per.connection");
        Rename("request.required.acks", "acks");
        Rename("compression.codec", "compression.type");
        Rename("message.max.bytes", "max.request.size");
        Rename("message.send.max.retries", "retries");
        Rename("delivery.timeout.ms", "delivery.timeout.ms", ms => ms == "0" ? Never : ms);
        Rename("message.timeout.ms", "delivery.timeout.ms", ms => ms == "0" ? Never : ms);
        Rename("linger.ms", "linger.ms", ms => Scaled(ms, 1));
        Rename("queue.buffering.max.ms", "linger.ms", ms => Scaled(ms, 1));
        Rename("queue.buffering.max.kbytes", "buffer.memory", kilobytes => Scaled(kilobytes, 1024));
        Rename("fetch.wait.max.ms", "fetch.max.wait.ms");
        Rename("fetch.message.max.bytes", "max.partition.fetch.bytes");
        Rename("sasl.mechanisms", "sasl.mechanism");
        Rename("ssl.ca.location", "ssl.truststore.location");
        Rename("ssl.ca.pem", "ssl.truststore.certificates");
        Rename("ssl.certificate.location", "ssl.keystore.certificate.chain", File.ReadAllText);
        Rename("ssl.certificate.pem", "ssl.keystore.certificate.chain");
        Rename("ssl.key.location", "ssl.keystore.key", File.ReadAllText);
        Rename("ssl.key.pem", "ssl.keystore.key");
        Rename(OAuth + "client.id", OAuth + "client.credentials.client.id");
        Rename(OAuth + "client.secret", OAuth + "client.credentials.client.secret");
        Rename(OAuth + "grant.type", OAuth + "jwt.retriever.class");
        Rename(OAuth + "assertion.jwt.template.file", OAuth + "assertion.template.file");
        if (_properties.ContainsKey("topic.metadata.refresh.interval.ms"))
        {
            // Beside it, librdkafka's metadata.max.age.ms only bounds a cache.
            _properties.Remove("metadata.max.age.ms");
            Rename("topic.metadata.refresh.interval.ms", "metadata.max.age.ms", ms => ms is "-1" or "0" ? Never : ms);
        }
    }

    private void Rename(string name, string java, Func<string, string>? convert = null)
    {
        if (!_properties.Remove(name, out var value) || string.IsNullOrWhiteSpace(value))
        {
            return;
        }

        try
        {
            value = convert?.Invoke(value.Trim()) ?? value;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new FormatException($"{name}: {Quoted.Plain(e.Message)}", e);
        }

        if (!_properties.TryAdd(java, value) && _properties[java] != value)
        {
            throw new FormatException(
                $"{name}: {_givenNames.GetValueOrDefault(java, java)} is the same setting, and has another value");
        }

        _givenNames[java] = name;
    }

    private bool Has(string key, string value) => IsSame(value, _properties.GetValueOrDefault(key));

    /// <summary>Gathers the keys whose place in Java is the JAAS login.</summary>
    private void AddLogin()
    {
        var mechanism = SaslMechanism.Find(_properties.GetValueOrDefault("sasl.mechanism")?.Trim() ?? "GSSAPI");
        var options = new Dictionary<string, string>();
        switch (mechanism)
        {
            case SaslMechanism.OAuthBearer:
                Move("https.ca.location", "ssl.truststore.location");
                Move("https.ca.pem", "ssl.truststore.certificates");
                foreach (var pair in Take(OAuth + "extensions")?.Split(',') ?? [])
                {
                    var parts = pair.Split('=', 2, StringSplitOptions.TrimEntries);
                    options[$"extension_{parts[0]}"] = parts.ElementAtOrDefault(1) ?? "";
                }

                break;
            case SaslMechanism.Gssapi:
                Move("sasl.kerberos.principal", "principal");
                Move("sasl.kerberos.keytab", "keyTab");
                if (options.Count > 0)
                {
                    options[options.ContainsKey("keyTab") ? "useKeyTab" : "useTicketCache"] = "true";
                    _properties.TryAdd("sasl.kerberos.service.name", "kafka");
                }

                break;
            case not null:
                Move("sasl.username", "username");
                Move("sasl.password", "password");
                break;
        }

        if (options.Count > 0)
        {
            _properties["sasl.jaas.config"] = JaasLogin.TextOf(mechanism!, options);
        }

        void Move(string key, string option)
        {
            if (Take(key) is { } value)
            {
                options[option] = value;
            }
        }

        string? Take(string key)
        {
            if (!_properties.Remove(key, out var value) || string.IsNullOrEmpty(value))
            {
                return null;
            }

            _givenNames["sasl.jaas.config"] = key;
            return value;
        }
    }
}
