using System.Net;
using FastLog.Client;
using FastLog.Security.Authorization;
using FastLog.WebConsole.Api;
using FastLog.WebConsole.Sessions;
using FastLog.WebConsole.Tests.Api;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.WebConsole.Tests.Sessions;

public sealed class SessionTests
{
    private const string Elsewhere = "192.0.2.7";

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_session_ends_with_its_password_and_when_it_is_idle()
    {
        const string password = "a \"quoted\" \\ one;";
        await using var console = await RunningConsole.StartAsync(
            "listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
            "sasl.enabled.mechanisms=SCRAM-SHA-512,SCRAM-SHA-256");
        await using var admin = new AdminClient(new() { BootstrapServers = console.BootstrapServers });
        await admin.SetPasswordAsync("leaves", password, ["SCRAM-SHA-256"]);
        await admin.SetPasswordAsync("stays", password, ["SCRAM-SHA-512"]);
        await Wait.UntilAsync(async () => (await admin.DescribeUsersAsync()).Count == 2);
        var clock = new ManualClock();
        using var sessions = new SessionTable(new BrokerAccess(console.Node), clock, NullLogger.Instance);
        var leaves = await sessions.LogInAsync("leaves", password, default);
        var returns = await sessions.LogInAsync("leaves", password, default);
        await sessions.Find(returns)!.SuspendAsync();
        var stays = await sessions.LogInAsync("stays", password, default);

        await admin.DeletePasswordAsync("leaves", ["SCRAM-SHA-256"]);
        await Wait.UntilAsync(async () => (await admin.DescribeUsersAsync()).Count == 1);
        await sessions.KeepUpAsync(default);
        await sessions.ResumeAsync(returns, default);

        Assert.Null(sessions.Find(leaves));
        Assert.Null(sessions.Find(returns));
        Assert.Null(sessions.Find(""));
        Assert.Equal("stays", sessions.Find(stays)?.User);
        clock.Advance(2 * SessionTable.IdleTimeMax);
        await sessions.KeepUpAsync(default);
        Assert.Null(sessions.Find(stays));
    }

    [Fact]
    public void An_open_listener_is_no_way_round_client_certificates()
    {
        var config = RunningConsole.ConfigOf(
            "listeners=PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0",
            "ssl.keystore.location=broker.pem",
            "ssl.truststore.location=ca.pem",
            "ssl.client.auth=required");

        var refused = Assert.Throws<ApiException>(() => new BrokerAccess(new(config, [], () => [])).NeedsLogin());

        Assert.Contains("SCRAM", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("node.id=1", "127.0.0.1", "localhost:9644", true)]
    [InlineData("node.id=1", "::ffff:127.0.0.1", "[::1]:9644", true)]
    [InlineData("node.id=1", Elsewhere, "localhost", false)]
    [InlineData("http.console=on", Elsewhere, "localhost", true)]
    [InlineData("http.console=on", Elsewhere, "logs.example", false)]
    [InlineData("http.console.hosts=a.example, logs.example", "127.0.0.1", "logs.example", true)]
    public void Other_machines_and_names_must_be_asked_for(string property, string address, string host, bool isServed)
    {
        var rules = new RequestRules(new(RunningConsole.ConfigOf(property), [], () => []));

        Assert.Equal(isServed, Record.Exception(() => rules.CheckOrigin(RequestOf(address, host))) is null);
    }

    [Theory]
    [InlineData(AclPermissionType.Allow, "User:reader", "*", true)]
    [InlineData(AclPermissionType.Allow, "User:reader", "127.0.0.1", false)]
    [InlineData(AclPermissionType.Allow, "User:other", "127.0.0.1", true)]
    [InlineData(AclPermissionType.Deny, "User:*", Elsewhere, false)]
    [InlineData(AclPermissionType.Deny, "User:*", Elsewhere + "/24", false)]
    [InlineData(AclPermissionType.Deny, "User:reader", "203.0.113.0/24", true)]
    [InlineData(AclPermissionType.Allow, "User:reader", "127.0.0.0/8", false)]
    [InlineData(AclPermissionType.Allow, "User:reader", "0.0.0.0/0", true)]
    [InlineData(AclPermissionType.Allow, "User:reader", "127.0.0.0/8 " + Elsewhere + "/24", true)]
    public async Task The_console_does_not_lend_its_address(
        AclPermissionType permission, string principal, string hosts, bool isServed)
    {
        var config = RunningConsole.ConfigOf(
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        var acls = Array.ConvertAll(hosts.Split(' '), host => new AclBinding(
            AclResourceType.Topic, "t", AclPatternType.Literal, principal, host, AclOperation.Read, permission));
        var rules = new RequestRules(new(config, [], () => acls));
        await using var session = new Session("reader", new ConsumerOptions());

        var refused = Record.Exception(() => rules.CheckUse(RequestOf(Elsewhere, "localhost"), session));

        Assert.Equal(isServed, refused is null);
    }

    private static DefaultHttpContext RequestOf(string address, string host) => new()
    {
        Connection = { RemoteIpAddress = IPAddress.Parse(address) },
        Request = { Method = "GET", Host = new HostString(host) },
    };
}
