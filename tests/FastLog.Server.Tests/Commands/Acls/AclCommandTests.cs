using System.CommandLine;
using System.Text.Json;
using FastLog.Security.Authorization;
using FastLog.Server.Commands.Acls;

namespace FastLog.Server.Tests.Commands.Acls;

public sealed class AclCommandTests
{
    private static readonly AclBinding Acl = new(
        AclResourceType.Topic, "orders", AclPatternType.Literal, "User:alice", "*", AclOperation.Read,
        AclPermissionType.Allow);

    [Theory]
    [InlineData(
        "--allow-principal alice --operation Read --topic orders",
        "Allow User:alice from * to Read Literal Topic orders")]
    [InlineData(
        "--deny-principal User:bob --host 10.0.0.1 --group billing- --prefixed",
        "Deny User:bob from 10.0.0.1 to All Prefixed Group billing-")]
    [InlineData(
        "--allow-principal node --operation CLUSTER_ACTION --operation describe --cluster --prefixed",
        "Allow User:node from * to ClusterAction Literal Cluster kafka-cluster",
        "Allow User:node from * to Describe Literal Cluster kafka-cluster")]
    [InlineData(
        "--allow-principal alice --producer --topic orders --transactional-id import",
        "Allow User:alice from * to Write Literal Topic orders",
        "Allow User:alice from * to Describe Literal Topic orders",
        "Allow User:alice from * to Create Literal Topic orders",
        "Allow User:alice from * to Write Literal TransactionalId import",
        "Allow User:alice from * to Describe Literal TransactionalId import")]
    [InlineData(
        "--allow-principal alice --consumer --topic orders --group billing",
        "Allow User:alice from * to Read Literal Topic orders",
        "Allow User:alice from * to Describe Literal Topic orders",
        "Allow User:alice from * to Read Literal Group billing")]
    public void What_is_to_be_added_is_said_in_a_line(string line, params string[] acls) =>
        Assert.Equal(acls, Parse(line).Select(acl => acl.ToString()));

    [Theory]
    [InlineData("--topic orders")]
    [InlineData("--allow-principal alice")]
    [InlineData("--allow-principal alice --topic orders --operation Fly")]
    [InlineData("--allow-principal alice --topic orders --operation 3")]
    [InlineData("--allow-principal alice --topic orders --operation +3")]
    [InlineData("--allow-principal alice --topic orders --operation Read,Write")]
    [InlineData("--allow-principal alice --consumer --topic orders")]
    [InlineData("--allow-principal alice --producer")]
    [InlineData("--deny-principal alice --producer --topic orders")]
    [InlineData("--allow-principal alice --producer --topic orders --group billing")]
    [InlineData("--allow-principal alice --consumer --topic orders --group billing --cluster")]
    [InlineData("--allow-principal alice --consumer --topic orders --group billing --idempotent")]
    public void What_makes_no_sense_is_an_error(string line) => Assert.Throws<FormatException>(() => Parse(line));

    [Fact]
    public void ACLs_are_found_by_what_is_said_of_them()
    {
        var filters = new AclFilters();
        var command = new Command("any");
        filters.AddTo(command);
        ParseResult Line(string line) => new RootCommand("test") { command }.Parse("any " + line);

        Assert.True(filters.IsEmpty(Line("")));
        Assert.True(Assert.Single(filters.From(Line(""))).Matches(Acl));
        Assert.True(Assert.Single(filters.From(Line("--principal alice --operation read"))).Matches(Acl));
        Assert.False(Assert.Single(filters.From(Line("--topic orders --prefixed"))).Matches(Acl));
        var all = Acl with { ResourceName = "*" };
        Assert.False(Assert.Single(filters.From(Line("--topic orders"))).Matches(all));
        Assert.True(Assert.Single(filters.From(Line("--topic orders --matching"))).Matches(all));
        Assert.Throws<FormatException>(() => filters.From(Line("--topic orders --matching --prefixed")));
    }

    [Theory]
    [InlineData("", "specify which ACLs")]
    [InlineData("--principal alice --matching", "needs a resource")]
    [InlineData("--cluster --prefixed", "no prefixed ACLs")]
    [InlineData("--topic orders --operation Read,Write", "unknown operation")]
    public void A_deletion_neither_guesses_nor_ignores_an_option(string line, string cause)
    {
        var filters = new AclFilters();
        var command = new Command("any");
        filters.AddTo(command);
        var parsed = new RootCommand("test") { command }.Parse("any " + line);

        Assert.Contains(cause, Assert.Throws<FormatException>(() => filters.ForDeletion(parsed)).Message);
    }

    [Fact]
    public void People_see_a_table_and_programs_a_document()
    {
        using var text = new StringWriter();
        AclOutput.Changes([Acl], "created", isExecuted: false, isJson: false, text);

        Assert.Equal(
            """
            RESOURCE  NAME    PATTERN  PRINCIPAL   HOST  OPERATION  PERMISSION
            Topic     orders  Literal  User:alice  *     Read       Allow
            nothing was changed: add --execute to do it

            """,
            text.ToString());

        using var json = new StringWriter();
        AclOutput.List([Acl], isJson: true, json);
        var acl = JsonDocument.Parse(json.ToString()).RootElement.GetProperty("acls")[0];
        Assert.Equal(
            ("topic", "orders", "User:alice", "read"),
            (acl.GetProperty("resourceType").GetString(), acl.GetProperty("resourceName").GetString(),
                acl.GetProperty("principal").GetString(), acl.GetProperty("operation").GetString()));
    }

    private static IReadOnlyList<AclBinding> Parse(string line)
    {
        var options = new NewAcls();
        var command = new Command("any");
        options.AddTo(command);
        return options.From(new RootCommand("test") { command }.Parse("any " + line));
    }
}
