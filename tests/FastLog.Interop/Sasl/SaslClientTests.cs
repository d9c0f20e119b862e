using FastLog.Interop.Harness;
using FastLog.Interop.Kcat;

namespace FastLog.Interop.Sasl;

/// <summary>Clients that we did not write log in with each mechanism, and hear the right error when they may
/// not. Every run tries all mechanisms with confluent-kafka, and one with each other client.</summary>
public sealed class SaslClientTests(SaslBroker broker) : IClassFixture<SaslBroker>
{
    private const string KcatMechanism = "PLAIN";
    private const string KafkajsMechanism = "SCRAM-SHA-512";

    /// <summary>Mechanism, user and password.</summary>
    public static TheoryData<string, string, string> Users => new()
    {
        { "PLAIN", "alice", "alice-secret" },
        { "SCRAM-SHA-256", "bob", "bob-secret" },
        { "SCRAM-SHA-512", "bob", "bob-secret" },
        { "OAUTHBEARER", "carol", "" },
    };

    /// <summary>The same, but for what is wrong.</summary>
    public static TheoryData<string, string, string> Strangers => new()
    {
        { "PLAIN", "alice", "wrong" },
        { "PLAIN", "nobody", "alice-secret" },
        { "SCRAM-SHA-256", "bob", "wrong" },
        { "SCRAM-SHA-256", "nobody", "bob-secret" },
        { "SCRAM-SHA-512", "bob", "wrong" },
        { "SCRAM-SHA-512", "nobody", "bob-secret" },
    };

    /// <summary>All users, of whom those with another mechanism log in only in a long run.</summary>
    public static IEnumerable<TheoryDataRow<string, string, string>> UsersUsually(string mechanism) =>
        Users.Select(row => row.WithExplicit(row.Data.Item1 != mechanism));

    public static IEnumerable<TheoryDataRow<string, string, string>> StrangersUsually(string mechanism) =>
        Strangers.Select(row => row.WithExplicit(row.Data.Item1 != mechanism));

    [Theory]
    [MemberData(nameof(UsersUsually), KcatMechanism)]
    public async Task Kcat_logs_in_and_its_records_are_there(string mechanism, string user, string password)
    {
        var kcat = new KcatProgram(broker.Broker);
        var topic = $"kcat-{mechanism}";
        var login = KcatOptions(mechanism, user, password);

        // kcat does not log in again, so its short session must not be spent on making the topic.
        Assert.Equal(0, (await broker.CommandAsync($"$fastlog topic create {topic}")).ExitCode);
        await kcat.ProduceAsync(topic, "key:value\n", ["-K", ":", .. login]);

        Assert.Equal(new TextLine("key", "value"), Assert.Single(await kcat.ConsumeAsync(topic, login)).Line);
    }

    [Theory]
    [MemberData(nameof(StrangersUsually), KcatMechanism)]
    public async Task Kcat_hears_that_its_login_failed(string mechanism, string user, string password)
    {
        var result = await new KcatProgram(broker.Broker).TryAsync(
            ["-L", "-m", "3", .. KcatOptions(mechanism, user, password)]);

        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains("SASL authentication error", result.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Users))]
    public async Task Confluent_kafka_stays_logged_in_beyond_the_end_of_a_session(
        string mechanism, string user, string password) =>
        Assert.Equal("10 records", await PythonAsync(mechanism, user, password));

    [Theory]
    [MemberData(nameof(Strangers))]
    public async Task Confluent_kafka_hears_that_its_login_failed(string mechanism, string user, string password) =>
        Assert.Equal("_AUTHENTICATION", await PythonAsync(mechanism, user, password));

    [Theory]
    [MemberData(nameof(UsersUsually), KafkajsMechanism)]
    public async Task Kafkajs_stays_logged_in_beyond_the_end_of_a_session(
        string mechanism, string user, string password)
    {
        var seen = await NodePackage.KafkaJs.RunAsync(
            "login.js", broker.Broker.Address, broker.Authority, mechanism, user, password);

        Assert.Equal("10 records", seen.GetString());
    }

    [Theory]
    [MemberData(nameof(StrangersUsually), KafkajsMechanism)]
    public async Task Kafkajs_hears_that_its_login_failed(string mechanism, string user, string password)
    {
        var seen = await NodePackage.KafkaJs.RunAsync(
            "login.js", broker.Broker.Address, broker.Authority, mechanism, user, password);

        Assert.Equal("KafkaJSSASLAuthenticationError", seen.GetString());
    }

    [Fact]
    public void No_secret_is_in_what_the_broker_writes() =>
        Assert.DoesNotContain("-secret", broker.Broker.Output.ToString(), StringComparison.Ordinal);

    private string[] KcatOptions(string mechanism, string user, string password) =>
    [
        "-X", "security.protocol=SASL_SSL", "-X", $"ssl.ca.location={broker.Authority}",
        "-X", $"sasl.mechanisms={mechanism}",
        .. mechanism == "OAUTHBEARER"
            ? new[]
            {
                "-X", "enable.sasl.oauthbearer.unsecure.jwt=true", "-X", $"sasl.oauthbearer.config=principal={user}",
            }
            : ["-X", $"sasl.username={user}", "-X", $"sasl.password={password}"],
    ];

    private async Task<string> PythonAsync(string mechanism, string user, string password) =>
        (await ExternalProgram.SucceedAsync(
            "/usr/bin/python3",
            [Path.Combine(TestRunPaths.Python, "login.py"), broker.Broker.Address, broker.Authority, mechanism, user,
                password]))
        .Text.Trim();
}
