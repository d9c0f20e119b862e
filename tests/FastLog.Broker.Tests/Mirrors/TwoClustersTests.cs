using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Testing.Brokers;

namespace FastLog.Broker.Tests.Mirrors;

/// <summary>FastLog mirrors FastLog.</summary>
public sealed class TwoClustersTests
{
    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_reversal_cuts_every_replica_keeps_the_tail_and_goes_on_under_another_leader()
    {
        var home = new BrokerCluster(3, _ => []);
        await home.InitializeAsync();
        try
        {
            await using var standby = await TestBroker.StartAsync();
            using var there = standby.Connect();
            using var any = Connect(1);
            CreateTopicsRequest.CreatableTopic topic = new() { Name = "t", NumPartitions = 1, ReplicationFactor = 3 };
            any.Send(new CreateTopicsRequest { Topics = { topic } }, 7);
            await home.AgreeAsync();
            var ids = home[1].Image.FindPartition("t", 0)!.Replicas;
            using var here = Connect(ids[0]);
            here.Produce("t", TestBatch.Of("both"));
            there.Mirror(home.BootstrapServers);
            await there.CopiedAsync(1);
            var cut = (await there.SwitchAsync()).SwitchOffset;
            there.Produce("t", TestBatch.Of("standby"));
            here.Produce("t", TestBatch.Of("tail", "tail", "tail"));

            await home.StopAsync(ids[1]);
            here.Mirror(standby.EndPoint.ToString(), new() { CutOffsets = [cut] });
            await here.CopiedAsync(3);
            await home.StartAsync(ids[1]);
            await Wait.UntilAsync(() => home[ids[0]].Image.FindPartition("t", 0)!.Isr.Length == 3);
            await home.StopAsync(ids[0]);
            using var next = Connect(ids[1]);
            there.Produce("t", TestBatch.Of("more"));
            await next.CopiedAsync(4);
            await next.SwitchAsync();
            next.Produce("t", TestBatch.Of("home"));

            Assert.Equal(["both", "standby", "more", "home"], next.ReadCommitted("t"));
            Assert.All(ids, id =>
                Assert.Single(Directory.GetDirectories(home.PathOf(id), "t-0*-stray", SearchOption.AllDirectories)));
        }
        finally
        {
            await home.DisposeAsync();
        }

        TestClient Connect(int id) => new(home[id].EndPoints[0].EndPoint);
    }

    [Fact]
    public async Task A_topic_that_is_made_anew_during_a_pause_is_known_by_its_id()
    {
        await using var source = await TestBroker.StartAsync();
        await using var standby = await TestBroker.StartAsync();
        using var here = source.Connect();
        using var there = standby.Connect();
        there.Mirror(source.EndPoint.ToString(), new() { SourceTopicId = here.CreateTopic("t") });
        await there.CopiedAsync(0);
        there.Alter(MirrorAction.Pause);
        await there.UntilAsync(MirrorState.Paused);

        here.DeleteTopic("t");
        here.CreateTopic("t");
        there.Alter(MirrorAction.Resume);

        Assert.Contains("created again", (await there.UntilAsync(MirrorState.Failed)).Problem);
    }

    [Fact]
    public async Task A_login_comes_from_the_brokers_config_providers_and_is_never_shown()
    {
        const string Module = "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"reader\"";
        await using var source = await TestBroker.StartAsync(
            "listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
            "sasl.enabled.mechanisms=PLAIN",
            $"listener.name.sasl_plaintext.plain.sasl.jaas.config={Module} password=\"x\" user_reader=\"secret\";");
        await using var standby = await TestBroker.StartAsync(
            "config.providers=dir",
            "config.providers.dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider");
        using var here = source.Connect();
        using var there = standby.Connect();
        using var secrets = new ScratchDirectory(isInMemory: true);
        var request = new AlterMirrorRequest
        {
            BootstrapServers = source.Server.EndPoints[1].EndPoint.ToString(),
            Properties = MirrorRequests.Entries(
                $"sasl.jaas.config={Module} password=\"${{dir:{secrets.Path}:password}}\";",
                "sasl.mechanism=PLAIN",
                "security.protocol=SASL_PLAINTEXT"),
        };

        Assert.Contains("set config.providers", here.TryAlter(MirrorAction.Create, request).ErrorMessage);
        await File.WriteAllTextAsync($"{secrets.Path}/password", "wrong");
        Assert.Contains("cannot read the source", there.TryAlter(MirrorAction.Create, request).ErrorMessage);
        await File.WriteAllTextAsync($"{secrets.Path}/password", "secret");
        there.Alter(MirrorAction.Create, request);
        there.AddTopic(new() { SourceTopicId = here.CreateTopic("t") });
        here.Produce("t", TestBatch.Of("a"));

        await there.CopiedAsync(1);
        var shown = there.Send(new DescribeMirrorsRequest(), 0).Mirrors[0].Properties;
        Assert.Equal([null, "PLAIN", "SASL_PLAINTEXT"], shown.Select(property => property.Value));
    }
}
