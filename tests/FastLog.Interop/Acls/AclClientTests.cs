using System.Globalization;
using FastLog.Interop.Harness;
using FastLog.Interop.Kcat;

namespace FastLog.Interop.Acls;

/// <summary>
/// Clients that we did not write hear the right error when ACLs do not let them, and can change ACLs.
/// </summary>
public sealed class AclClientTests : IAsyncLifetime
{
    private const string TopicRefused = "TOPIC_AUTHORIZATION_FAILED";
    private const string GroupRefused = "GROUP_AUTHORIZATION_FAILED";

    private BrokerProcess _broker = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await BrokerProcess.StartWithFileAsync((port, directory) => string.Create(
            CultureInfo.InvariantCulture,
            $"""
            listeners=CLIENTS://127.0.0.1:{port}
            listener.security.protocol.map=CLIENTS:SASL_PLAINTEXT
            log.dirs={directory}
            sasl.enabled.mechanisms=PLAIN
            sasl.mechanism.inter.broker.protocol=PLAIN
            listener.name.clients.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule \
              required username="admin" password="admin-secret" user_admin="admin-secret" \
              user_alice="alice-secret" user_bob="bob-secret";
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:admin
            """));
        await AsAdminAsync("topic", "create", "orders");
    }

    public async ValueTask DisposeAsync() => await _broker.DisposeAsync();

    [Fact]
    public async Task Kafkajs_changes_ACLs_and_feels_them()
    {
        var seen = await NodePackage.KafkaJs.RunAsync("access.js", _broker.Address, "admin", "alice", "orders");

        Assert.Equal("TOPIC_AUTHORIZATION_FAILED", seen.GetProperty("before").GetString());
        Assert.Equal("ok", seen.GetProperty("allowed").GetString());
        Assert.Equal("TOPIC_AUTHORIZATION_FAILED", seen.GetProperty("after").GetString());
        Assert.Equal("orders", seen.GetProperty("described")[0].GetString());
        Assert.Equal(1, seen.GetProperty("deleted").GetInt32());
    }

    [Fact]
    public async Task Confluent_kafka_hears_which_right_it_lacks()
    {
        Assert.Equal([TopicRefused, GroupRefused], await PythonAsync("bob"));

        await AsAdminAsync("acl", "add", "--allow-principal", "bob", "--producer", "--topic", "orders", "--execute");
        await AsAdminAsync(
            "acl", "add", "--allow-principal", "bob", "--consumer", "--topic", "orders", "--group", "g", "--execute");
        Assert.Equal(["ok", "ok"], await PythonAsync("bob"));

        await AsAdminAsync("acl", "delete", "--principal", "bob", "--group", "g", "--execute");
        Assert.Equal(["ok", GroupRefused], await PythonAsync("bob"));
    }

    [Fact]
    public async Task Kcat_sees_only_what_its_user_may()
    {
        await AsAdminAsync("topic", "create", "open");
        await AsAdminAsync(
            "acl", "add", "--allow-principal", "alice", "--operation", "Describe", "--topic", "open", "--execute");

        var listed = await new KcatProgram(_broker).RunAsync(
            ["-L", "-X", "security.protocol=SASL_PLAINTEXT", "-X", "sasl.mechanisms=PLAIN", "-X", "sasl.username=alice",
                "-X", "sasl.password=alice-secret"]);

        Assert.Contains("topic \"open\"", listed.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("orders", listed.Text, StringComparison.Ordinal);
    }

    private async Task<string[]> PythonAsync(string user) =>
        (await ExternalProgram.SucceedAsync(
            "/usr/bin/python3",
            [Path.Combine(TestRunPaths.Python, "access.py"), _broker.Address, user, user + "-secret", "orders", "g"]))
        .Text.Trim().Split('\n');

    private Task<ProgramResult> AsAdminAsync(params string[] arguments) => ExternalProgram.SucceedAsync(
        TestRunPaths.Server,
        arguments,
        environment: new Dictionary<string, string>
        {
            ["FASTLOG_BOOTSTRAP_SERVER"] = _broker.Address,
            ["FASTLOG_SECURITY_PROTOCOL"] = "SASL_PLAINTEXT",
            ["FASTLOG_SASL_MECHANISM"] = "PLAIN",
            ["FASTLOG_SASL_JAAS_CONFIG"] = "org.apache.kafka.common.security.plain.PlainLoginModule required "
                + "username=\"admin\" password=\"admin-secret\";",
        });
}
