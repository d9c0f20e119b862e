using System.Text.Json.Nodes;
using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;
using FastLog.Security;
using FastLog.Security.Authorization;
using FastLog.Server.Tests.Commands;
using static FastLog.Server.Tests.Mirrors.Acls;

namespace FastLog.Server.Tests.Mirrors;

/// <summary>A mirror that says "in sync" has compared both sides, and one item never stops the rest.</summary>
[Trait("Speed", "Slow")]
public sealed class MirrorComparisonTests : TwoSites
{
    [Fact]
    public async Task The_sync_works_on_a_single_node_that_has_no_login_of_its_own()
    {
        const string Login = "org.apache.kafka.common.security.plain.PlainLoginModule required";
        await StartAsync(here:
        [
            "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,FAR:SASL_PLAINTEXT",
            "sasl.enabled.mechanisms=PLAIN",
            $"listener.name.plaintext.plain.sasl.jaas.config={Login} user_admin=\"sesame\";",
            $"listener.name.far.plain.sasl.jaas.config={Login} user_admin=\"sesame\";",
            Authorizer,
            "super.users=User:admin",
        ]);
        var security = ClientSecurity.FromProperties(new Dictionary<string, string>
        {
            ["security.protocol"] = "SASL_PLAINTEXT",
            ["sasl.mechanism"] = "PLAIN",
            ["sasl.jaas.config"] = $"{Login} username=\"admin\" password=\"sesame\";",
        });
        await using var admin = new AdminClient(new() { BootstrapServers = Here.Address, Security = security });
        await Source.CommitAsync(2);

        await admin.AlterMirrorAsync(
            Site.MirrorName,
            new(MirrorAction.Create) { BootstrapServers = Source.Address, Notes = [Site.Quick.ToNote()] });

        await Wait.UntilAsync(async () => MirrorStatus.Of(await admin.DescribeMirrorAsync(Site.MirrorName)).IsHealthy);
        await Wait.UntilAsync(async () =>
            (await admin.ListGroupOffsetsAsync(["g"]))["g"].GetValueOrDefault(Site.T0).Offset == 2);
        await Assert.ThrowsAsync<KafkaException>(() => Here.Admin.ListTopicsAsync());
    }

    [Fact]
    public async Task A_refused_ACL_stops_no_revocation_and_all_commands_name_it()
    {
        await StartMirroringAsync(Secured, Secured);
        var range = Read("t") with { Host = "10.0.0.0/8" };
        await Source.Admin.UpdateFeaturesAsync([new("metadata.version", 32)]);
        await Source.Admin.CreateAclsAsync([range, Read("t")]);
        await Here.UntilAclsAsync(Read("t"));
        await Source.Admin.DeleteAclsAsync(AclFilter.Exactly(Read("t")));
        await Here.UntilAclsAsync();

        var shell = new Executable(Here.Folder) { Variables = { ["FASTLOG_BOOTSTRAP_SERVER"] = Here.Address } };
        (string, int)[] commands =
            [("mirror describe m", 0), ("cluster health", 3), ("mirror verify m", 1), ("mirror promote m --wait 5", 1)];
        foreach (var (line, exitCode) in commands)
        {
            var result = await shell.RunAsync($"fastlog {line}");
            if (line.Contains("--wait", StringComparison.Ordinal)
                && (result.Output + result.Errors).Contains("looking", StringComparison.Ordinal))
            {
                // On a busy machine the first comparison has not ended by then.
                result = await shell.RunAsync("fastlog mirror promote m --wait 40");
            }

            Assert.Contains($"acls: the copy lacks the ACL '{range}'", result.Output + result.Errors);
            Assert.Equal(exitCode, result.ExitCode);
        }

        Assert.NotNull(JsonNode.Parse(await shell.SucceedAsync("fastlog mirror describe m --json"))!["comparedMs"]);
    }

    [Fact]
    public async Task A_refused_config_stops_no_other_and_a_removed_one_goes()
    {
        await StartMirroringAsync();
        await Source.SetAsync("segment.ms", "1000000");
        await Wait.UntilAsync(async () => await Here.ConfigAsync("segment.ms") == "1000000");
        var refused = Site.Quick with { Configs = new Dictionary<string, string> { ["compression.type"] = "brotli" } };
        await Here.LinkTo(Source).NoteAsync([refused.ToNote()], Wait.Timeout());
        await Here.UntilProblemAsync("configs: topic t has compression.type=producer here, and should have brotli");

        await Source.SetAsync("retention.ms", "888888888");
        await Source.Admin.IncrementalAlterConfigsAsync(
            ConfigResourceType.Topic, "t", [new("segment.ms", ConfigChangeKind.Delete, null)]);
        await Here.UntilComparedAsync();

        Assert.Equal("888888888", await Here.ConfigAsync("retention.ms"));
        Assert.Equal("604800000", await Here.ConfigAsync("segment.ms"));
        var promoting = await PromoteUntilAsync("configs: topic t has compression.type");
        await Here.LinkTo(Source).NoteAsync([Site.Quick.ToNote()], Wait.Timeout());
        Assert.Empty((await promoting).Warnings);
    }

    [Fact]
    public async Task Verify_and_promote_compare_by_themselves_while_the_sync_hangs()
    {
        await StartMirroringAsync(Secured, Secured);
        await Source.Admin.CreateAclsAsync([Read("t")]);
        await Here.UntilComparedAsync();
        Source.Relay.Hold((_, client) => client == "fastlog-mirror-sync");
        var heldAt = (await Here.DescribeAsync()).Comparisons.Min(part => part.AgeMs);
        await Wait.UntilAsync(
            async () => (await Here.DescribeAsync()).Comparisons.Min(one => one.AgeMs) > heldAt + 300);
        await Source.Admin.DeleteAclsAsync(new());
        await Source.SetAsync("retention.ms", "888888888");
        await Source.CommitAsync(2);

        var differences = await new Verification(Here.LinkTo(Source)).FindDifferencesAsync([], Wait.Timeout());
        await PromoteAsync();

        Assert.Equal(["configs", "groups", "acls"], differences.Select(one => one.Text.Split(':')[0]));
        Assert.Empty(await Here.Admin.DescribeAclsAsync(new()));
        Assert.Equal(("888888888", 2), (await Here.ConfigAsync("retention.ms"), await Here.CommittedAsync()));
    }

    [Fact]
    public async Task Verify_fails_without_a_comparison_and_says_what_a_pause_leaves_out()
    {
        await StartAsync();
        Source.Relay.Hold((_, client) => client == "fastlog-mirror-sync");
        await Here.MirrorAsync(Source);
        await Here.UntilCopiedAsync(3);
        var verification = new Verification(Here.LinkTo(Source));

        var unproven = Assert.Single(await verification.FindDifferencesAsync([], Wait.Timeout()));
        await Here.Admin.AlterMirrorAsync(Site.MirrorName, new(MirrorAction.Pause));
        var paused = Assert.Single(await verification.FindDifferencesAsync([], Wait.Timeout()));

        Assert.StartsWith("no comparison with the source is complete", unproven.Text);
        Assert.EndsWith("not compared: the mirror is paused", paused.Text);
    }

    [Fact]
    public async Task All_commands_name_schemas_that_are_not_copied_and_a_group_that_has_read_here()
    {
        await StartAsync();
        await Task.WhenAll(Source.WriteAsync(1, "_schemas"), Source.CommitAsync(1));
        var plan = await Here.MirrorAsync(Source, settings: Site.Quick with { Topics = "t" });
        Assert.Contains("_schemas is not copied", Assert.Single(plan.Notices));
        await Here.UntilComparedAsync();
        await Here.UntilCommittedAsync(1);
        await Here.CommitAsync(3);
        await Here.UntilComparedAsync();

        var shell = new Executable(Here.Folder) { Variables = { ["FASTLOG_BOOTSTRAP_SERVER"] = Here.Address } };
        Assert.Matches("ok +mirror .*it has read here", (await shell.RunAsync("fastlog cluster health")).Output);
        Assert.Contains("it has read here", await shell.SucceedAsync("fastlog mirror describe m"));
        var failover = await shell.RunAsync("fastlog mirror failover m --json");

        Assert.Equal(3, failover.ExitCode);
        Assert.Matches("(?s)it has read here.*_schemas is not copied.*movedForward", failover.Output);
    }

    [Fact]
    public async Task A_source_that_hides_its_mirrors_or_its_coordinators_is_named()
    {
        await StartAsync([Authorizer, "allow.everyone.if.no.acl.found=true"]);
        await Source.Admin.CreateAclsAsync([Read("__consumer_offsets")]);
        await Source.Admin.CreateAclsAsync(
            [Read(AclBinding.ClusterName, AclResourceType.Cluster) with { Operation = AclOperation.Describe }]);

        await Here.MirrorAsync(Source, settings: Site.Quick with { Acls = false });

        await Here.UntilNoticeAsync("does not show its own mirrors");
        await Here.UntilNoticeAsync("does not show __consumer_offsets");
    }

    [Fact]
    public async Task A_failover_moves_a_group_up_to_the_start_of_the_log()
    {
        await StartMirroringAsync();
        await Source.CommitAsync(1);
        await Here.UntilCommittedAsync(1);
        await Source.Admin.DeleteRecordsAsync(Site.T0, 2);
        await Wait.UntilAsync(async () =>
            (await Here.Admin.ListOffsetsAsync([new(Site.T0, StartPosition.Earliest)]))[Site.T0].Offset == 2);

        // The group must be there before the request that opens the topic.
        var (isAsked, topics) = (false, (await Here.DescribeAsync()).Topics);
        Here.Relay.Hold((api, _) => api == ApiKey.AlterMirror && (isAsked = true));
        var switching = MirrorSwitch.RunAsync(
            Source.LinkTo(Here).Source, Site.MirrorName, topics, MirrorSwitch.Failover, new(), TimeProvider.System,
            Wait.Timeout());
        await Wait.UntilAsync(() => isAsked);
        Assert.Equal(2, await Here.CommittedAsync());
        Here.Relay.Release();

        Assert.Equal([new("g", "t")], (await switching).MovedForward);
        Assert.Equal(2, await Here.CommittedAsync());
    }

    [Fact]
    public async Task The_notes_of_the_release_before_go_on_counting()
    {
        await StartAsync(Secured, Secured);
        await Here.Admin.CreateAclsAsync([Read("t")]);
        await Source.WriteAsync(1, "__tool");
        const string Settings =
            """
            {"topics":".*","exclude":"","configs":{},"replicationFactor":null,"groups":true,"acls":true,
            "syncIntervalMs":50}
            """;

        await Here.Admin.AlterMirrorAsync(Site.MirrorName, new(MirrorAction.Create)
        {
            BootstrapServers = Source.Address,
            Notes =
            [
                new("settings", Settings),
                new("acl.Allow User:reader from * to Read Literal Topic t", ""),
                new("problem.source", "it does not answer"),
            ],
        });
        await Here.UntilComparedAsync();

        Assert.Empty(await Here.Admin.DescribeAclsAsync(new()));
        Assert.Equal("604800000", await Here.ConfigAsync("retention.ms"));
        var mirror = await Here.DescribeAsync();
        Assert.Equal("t", Assert.Single(mirror.Topics).Name);
        Assert.Equal(["settings"], mirror.Notes.Keys);
    }

    [Fact]
    public async Task A_given_pattern_chooses_the_topics_of_tools_and_the_default_names_them()
    {
        await StartAsync();
        await Source.WriteAsync(1, "_confluent-ksql");
        await Source.WriteAsync(1, "_fastlog_tables");
        var shell = new Executable(Here.Folder) { Variables = { ["FASTLOG_BOOTSTRAP_SERVER"] = Here.Address } };
        var create = $"fastlog mirror create m --from {Source.Address}";

        var plan = await shell.SucceedAsync($"{create} --dry-run");
        Assert.Matches("left out .*: _confluent-ksql, _fastlog_tables", plan);
        await shell.SucceedAsync($"{create} --topics .*");

        await Here.UntilCopiedAsync(1, "_confluent-ksql");
    }
}
