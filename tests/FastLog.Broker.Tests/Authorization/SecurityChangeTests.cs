using FastLog.Broker.Authorization;
using FastLog.Broker.Loggers;
using FastLog.Broker.Quotas;
using FastLog.Cluster.Node;
using FastLog.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Credentials;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Raft.Log;
using FastLog.Security;
using FastLog.Security.Authentication.Scram;
using FastLog.Security.Authorization;
using FastLog.Security.Quotas;
using FastLog.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Broker.Tests.Authorization;

/// <summary>The way of an ACL, a quota or a user from the controller's decision to the request that it judges.
/// </summary>
public sealed class SecurityChangeTests
{
    private static readonly Right Reading = new(AclResourceType.Topic, AclOperation.Read);
    private static readonly Requester Alice = new(KafkaPrincipal.User("alice"), "10.0.0.1");

    [Theory]
    [InlineData("literal ACL")]
    [InlineData("prefixed ACL")]
    [InlineData("ACL of a shared topic")]
    [InlineData("quota")]
    [InlineData("user")]
    public void One_change_costs_about_the_same_among_many_as_among_few(string kind)
    {
        var (amongFew, amongMany) = (CostAmong(100), CostAmong(3_000));

        // A path through a tree grows with the logarithm. A copy would cost thirty times as much.
        Assert.InRange(amongMany, 1, 2 * amongFew);

        long CostAmong(int count)
        {
            var node = new Node();
            foreach (var index in Enumerable.Range(0, count))
            {
                node.Set(kind, $"name-{index}", isThere: true);
            }

            return Allocations.OfSteadyState(
                () =>
                {
                    node.Set(kind, "name-50x", isThere: true);
                    node.Set(kind, "name-50x", isThere: false);
                },
                warmUps: 2,
                rounds: 2);
        }
    }

    [Fact]
    public void The_first_request_after_a_change_does_none_of_its_work()
    {
        var node = new Node();
        var leastBytes = long.MaxValue;
        for (var index = 0; index < 5; index++)
        {
            var topic = $"topic-{index}";
            node.Commit(node.Controller.CreateAcls(node.Image, [Acl(topic, "alice")]).Records);

            var before = GC.GetAllocatedBytesForCurrentThread();
            var isAllowed = node.MayRead(topic);
            leastBytes = Math.Min(leastBytes, GC.GetAllocatedBytesForCurrentThread() - before);
            Assert.True(isAllowed);
        }

        Assert.Equal(0, leastBytes);
    }

    [Fact]
    public void An_ACL_counts_before_the_image_shows_it()
    {
        Node? node = null;
        List<(bool IsAllowed, int ShownCount)> seen = [];
        node = new Node(onChanged: _ => Look());

        node.Commit(node.Controller.CreateAcls(node.Image, [Acl("t", "alice")]).Records);
        node.Commit(ControllerState.DeleteAcls(node.Image, [new AclFilter()]).Records);

        Assert.Equal([(true, 0), (false, 1)], seen);

        void Look()
        {
            if (node is not null)
            {
                seen.Add((node.MayRead("t"), AclImage.Of(node.Image).All.Count));
            }
        }
    }

    [Fact]
    public void A_quota_limits_clients_before_the_image_shows_it()
    {
        var node = new Node();
        var config = BrokerConfig.Parse(ServerProperties.Empty, "localhost").Config;
        var warnings = new LimitWarnings(NullLogger.Instance, TimeProvider.System);
        var clients = new ClientQuotas(config.Quotas, node.Quotas, TimeProvider.System, warnings);
        List<bool> seen = [];
        SecurityChange.Follow(node.Metadata, _ => seen.Add(clients.AreSet));

        node.Set("quota", "alice", isThere: true);
        node.Set("quota", "alice", isThere: false);

        Assert.Equal([false, true, false], seen);
    }

    [Fact]
    public void A_client_id_that_spells_another_entity_has_a_quota_of_its_own()
    {
        var node = new Node();
        (string, string?)[] pair = [("user", "alice"), ("client-id", "app")];
        (string, string?)[] lookalike = [("client-id", "app\0user=alice")];

        Alter(pair, 1);
        Alter(lookalike, null);
        Assert.Single(node.Quotas.Table.Entities);
        Alter(lookalike, 1);

        Assert.All([node.Quotas, new QuotasInForce(node.Metadata)], one => Assert.Equal(2, one.Table.Entities.Count));

        void Alter((string, string?)[] entity, double? rate)
        {
            QuotaAlteration change = new(entity, [(QuotaKeys.ProducerByteRate, rate)]);
            if (ControllerState.AlterQuotas(node.Image, [change], validateOnly: false).Records is [_, ..] records)
            {
                node.Commit(records);
            }
        }
    }

    [Fact]
    public void A_snapshot_replaces_ACLs_and_quotas_and_a_late_follower_gets_them_all()
    {
        var (node, ahead) = (new Node(), new Node());
        foreach (var one in new[] { node, ahead })
        {
            one.Commit(one.Controller.CreateAcls(one.Image, [Acl("kept", "alice"), Acl("gone", "alice")]).Records);
            one.Set("quota", "kept", isThere: true);
            one.Set("quota", "gone", isThere: true);
        }

        ahead.Commit(ControllerState.DeleteAcls(ahead.Image, [new AclFilter { ResourceName = "gone" }]).Records);
        ahead.Commit(ahead.Controller.CreateAcls(ahead.Image, [Acl("new", "alice")]).Records);
        ahead.Set("quota", "gone", isThere: false);
        ahead.Set("quota", "new", isThere: true);

        node.Metadata.OnSnapshot(SnapshotOf(ahead.Image));

        Assert.Equal((true, false, true), (node.MayRead("kept"), node.MayRead("gone"), node.MayRead("new")));
        Assert.All([node.Quotas, new QuotasInForce(node.Metadata)], quotas =>
            Assert.Equal(["kept", "new"], quotas.Table.Entities.Keys.Select(entity => entity.User?.Name)));
        node.Commit(ControllerState.DeleteAcls(node.Image, [new AclFilter { ResourceName = "kept" }]).Records);
        Assert.False(node.MayRead("kept"));
    }

    [Fact]
    public void A_snapshot_deletes_the_credentials_that_it_lacks_or_has_with_another_password()
    {
        var (node, ahead) = (new Node(), new Node());
        foreach (var name in new[] { "kept", "gone", "again" })
        {
            node.Set("user", name, isThere: true);
            ahead.Set("user", name, isThere: true);
        }

        ahead.Set("user", "gone", isThere: false);
        ahead.Set("user", "again", isThere: false);
        var other = ScramCredential.FromPassword(ScramMechanism.Sha256, "other", [1], ScramMechanism.IterationsMin);
        ahead.Commit([new(ScramRecords.Of("again", ScramMechanism.Sha256, other), 0)]);
        List<string> deleted = [];
        SecurityChange.Follow(
            node.Metadata, change => deleted.AddRange(change.DeletedCredentials.Select(one => one.Name)));

        node.Metadata.OnSnapshot(SnapshotOf(ahead.Image));

        Assert.Equal(["again", "gone"], deleted);
    }

    private static MetadataSnapshot SnapshotOf(MetadataImage image)
    {
        using var scratch = new ScratchDirectory();
        var files = new PosixFileSystem();
        InitialSnapshots.WriteBootstrap(files, scratch.Path, MetadataCodec.Encode(ImageRecords.Of(image)), nowMs: 0);
        var path = Path.Combine(scratch.Path, $"{image.LastOffset + 1:D20}-{Node.Epoch:D10}.checkpoint");
        File.Move(Path.Combine(scratch.Path, MetadataSnapshot.BootstrapFileName), path);
        return MetadataSnapshot.Read(files, path);
    }

    private static AclBinding Acl(string topic, string user) => new(
        AclResourceType.Topic,
        topic,
        AclPatternType.Literal,
        $"User:{user}",
        AclBinding.Wildcard,
        AclOperation.Read,
        AclPermissionType.Allow);

    /// <summary>A controller and a broker on the test's thread, so that all that they allocate is counted.</summary>
    private sealed class Node
    {
        public const int Epoch = 1;

        private readonly Authorizer _authorizer;
        private readonly MetadataUsers _users;
        private int _lastId;

        public Node(Action<MetadataDelta>? onChanged = null)
        {
            Metadata = new MetadataPublisher("cluster", onChanged ?? (_ => { }));
            Metadata.OnCaughtUp();
            Controller = new ControllerState(new ControllerOptions(), () => new Guid(++_lastId, 0, 0, new byte[8]));
            var config = new AuthorizationConfig { IsEnabled = true, SuperUsers = [], IsFreeWithoutAcl = false };
            _authorizer = new(config, () => Image, NullLoggerFactory.Instance);
            SecurityChange.Follow(Metadata, _authorizer.Follow);
            Quotas = new QuotasInForce(Metadata);
            _users = new MetadataUsers(() => Image, tokenSecret: null, TimeProvider.System);
            var version = new FeatureLevelRecord
            {
                Name = FeatureLevels.MetadataVersion,
                FeatureLevel = FeatureLevels.OldestMetadataVersionWithScram,
            };
            Commit([new(version, 0)]);
        }

        public MetadataPublisher Metadata { get; }

        public ControllerState Controller { get; }

        public QuotasInForce Quotas { get; }

        public MetadataImage Image => Metadata.Current;

        public bool MayRead(string topic) => _authorizer.Has(Alice, Reading, topic, ApiKey.Fetch, isAsked: false);

        public void Commit(IReadOnlyList<MetadataRecord> records) =>
            Metadata.OnCommitted(new CommittedBatch(Image.LastOffset + 1, Epoch, MetadataCodec.Encode(records)));

        /// <summary>Makes or removes one, and asks what a request would ask.</summary>
        public void Set(string kind, string name, bool isThere) => Assert.Equal(isThere, kind switch
        {
            "literal ACL" => SetAcl(Acl(name, "alice"), isThere),
            "prefixed ACL" => SetAcl(Acl($"{name}.", "alice") with { PatternType = AclPatternType.Prefixed }, isThere),
            "ACL of a shared topic" => SetAcl(Acl("shared", name), isThere),
            "quota" => SetQuota(name, isThere),
            _ => SetUser(name, isThere),
        });

        private bool SetAcl(AclBinding acl, bool isThere)
        {
            Commit(isThere
                ? Controller.CreateAcls(Image, [acl]).Records
                : ControllerState.DeleteAcls(Image, [AclFilter.Exactly(acl)]).Records);
            var who = Alice with { Principal = KafkaPrincipal.Parse(acl.Principal)! };
            return _authorizer.Has(who, Reading, acl.ResourceName, ApiKey.Fetch, isAsked: false);
        }

        private bool SetQuota(string user, bool isThere)
        {
            QuotaAlteration change = new([("user", user)], [(QuotaKeys.ProducerByteRate, isThere ? 1 : null)]);
            Commit(ControllerState.AlterQuotas(Image, [change], validateOnly: false).Records);
            return Quotas.Table.Find(QuotaKeys.ProducerByteRate, user, "client") is not null;
        }

        private bool SetUser(string name, bool isThere)
        {
            var (request, mechanism) = (new AlterUserScramCredentialsRequest(), ScramMechanism.Sha256);
            if (isThere)
            {
                request.Upsertions.Add(new()
                {
                    Name = name,
                    Mechanism = mechanism.Code,
                    Iterations = ScramMechanism.IterationsMin,
                    Salt = new byte[16],
                    SaltedPassword = new byte[mechanism.HashBytes],
                });
            }
            else
            {
                request.Deletions.Add(new() { Name = name, Mechanism = mechanism.Code });
            }

            Commit(ControllerState.AlterScramCredentials(Image, request, secret: new byte[64]).Records);
            Assert.Equal(isThere ? 1 : 0, _users.MechanismsOf(name).Count);
            return _users.Find(mechanism, name, isToken: false).Identity is not null;
        }
    }
}
