using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Metadata.Tests.Control;

public sealed class FeatureUpdateTests
{
    private const FeatureUpgradeType Up = FeatureUpgradeType.Upgrade;
    private const FeatureUpgradeType Safe = FeatureUpgradeType.SafeDowngrade;
    private const FeatureUpgradeType Unsafe = FeatureUpgradeType.UnsafeDowngrade;

    private readonly TestCluster _cluster = new();

    public FeatureUpdateTests() => _cluster.Apply(ControllerState.Bootstrap(_cluster.Image));

    [Fact]
    public void A_new_cluster_has_the_features_of_a_new_one_of_Kafkas()
    {
        Assert.Equal(25, _cluster.Image.Features["metadata.version"]);
        Assert.Equal(1, _cluster.Image.Features["group.version"]);
        Assert.Equal(2, _cluster.Image.Features["transaction.version"]);
        Assert.Equal(1, _cluster.Image.Features["eligible.leader.replicas.version"]);
        Assert.Equal(4, _cluster.Image.Features.Count);
    }

    [Fact]
    public void A_feature_goes_down_and_up_again()
    {
        Assert.Equal(ErrorCode.None, Update(("group.version", 0, Safe), ("transaction.version", 1, Unsafe)).Error);
        Assert.False(_cluster.Image.Features.ContainsKey("group.version"));
        Assert.Equal(1, _cluster.Image.Features["transaction.version"]);

        Assert.Equal(ErrorCode.None, Update(("group.version", 1, Up)).Error);
        Assert.Equal(1, _cluster.Image.Features["group.version"]);
    }

    [Fact]
    public void The_level_that_is_there_already_is_no_change()
    {
        var decision = Decide(false, ("group.version", 1, Up), ("metadata.version", 25, Safe));

        Assert.Equal(ErrorCode.None, decision.Result.Error);
        Assert.Empty(decision.Records);
    }

    [Fact]
    public void Checked_only_nothing_changes()
    {
        var decision = Decide(true, ("group.version", 0, Safe));

        Assert.Equal(ErrorCode.None, decision.Result.Error);
        Assert.Empty(decision.Records);
    }

    [Theory]
    [InlineData("nope", 1, Up, "Local controller 1 does not support this feature.")]
    [InlineData("nope", 0, Safe, "Local controller 1 does not support this feature.")]
    [InlineData("group.version", 2, Up, "Local controller 1 only supports versions 0-1")]
    [InlineData("group.version", -1, Safe, "A feature version cannot be less than 0.")]
    [InlineData("group.version", 0, Up, "Can't downgrade the version of this feature without setting the upgrade type")]
    [InlineData("group.version", 0, FeatureUpgradeType.Unknown, "The controller does not support the given upgrade type.")]
    [InlineData("group.version", 0, (FeatureUpgradeType)4, "The controller does not support the given upgrade type.")]
    [InlineData("kraft.version", 2, Up, "Local controller 1 only supports versions 0-1")]
    [InlineData("metadata.version", 0, Safe, "Local controller 1 only supports versions 7-33")]
    [InlineData("metadata.version", 22, Safe, "Refusing to perform the requested downgrade")]
    [InlineData("metadata.version", 22, Unsafe, "Unsafe metadata downgrade is not supported in this version.")]
    public void What_cannot_be_is_refused_with_the_reason(string name, short level, FeatureUpgradeType type, string reason)
    {
        var before = _cluster.Image;

        var result = Update((name, level, type));

        Assert.Equal(ErrorCode.InvalidUpdateVersion, result.Error);
        Assert.StartsWith(
            "The update failed for all features since the following feature had an error: "
                + $"Invalid update version {level} for feature {name}. ",
            result.Message,
            StringComparison.Ordinal);
        Assert.Contains(reason, result.Message, StringComparison.Ordinal);
        Assert.Same(before.Features, _cluster.Image.Features);
    }

    [Fact]
    public void A_release_is_upgraded_to_by_all_its_features_at_once()
    {
        // What kafka-features upgrade --release-version 4.0 sends; all but one are there already.
        var result = Update(
            ("metadata.version", 25, Up), ("kraft.version", 1, Up), ("transaction.version", 2, Up), ("group.version", 1, Up));

        Assert.Equal((ErrorCode.None, null), (result.Error, result.Message));
        Assert.Equal(1, _cluster.Image.Features["kraft.version"]);
    }

    [Fact]
    public void The_levels_of_4_2_wait_for_the_last_broker_of_4_0_and_can_be_left_again()
    {
        (string, short, FeatureUpgradeType)[] raised =
            [("metadata.version", 29, Up), ("share.version", 1, Up), ("streams.version", 1, Up)];
        (string, short, FeatureUpgradeType)[] lowered =
            [("metadata.version", 25, Safe), ("share.version", 0, Safe), ("streams.version", 0, Safe)];
        _cluster.Register(TestCluster.Registration(7) with { Features = [new("metadata.version", 7, 25)] });
        Assert.EndsWith("Broker 7 only supports versions 7-25", Update(raised).Message, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.InvalidUpdateVersion, Update(raised[2]).Error);
        Assert.Equal(ErrorCode.None, Update(lowered).Error);

        _cluster.Register(TestCluster.Registration(7));
        Assert.Equal(ErrorCode.None, Update(raised).Error);
        Assert.All(raised, level => Assert.Equal(level.Item2, _cluster.Image.Features[level.Item1]));

        Assert.Equal(ErrorCode.None, Update(lowered).Error);
        Assert.Equal(FeatureLevels.Bootstrap.ToDictionary(), _cluster.Image.Features.ToDictionary());
    }

    [Fact]
    public void A_feature_waits_for_the_metadata_version_that_it_needs()
    {
        var result = Decide(false, ("kraft.version", 1, Up), ("metadata.version", 20, Safe)).Result;

        Assert.Equal(ErrorCode.InvalidUpdateVersion, result.Error);
        Assert.EndsWith(
            "kraft.version could not be set to 1 because it depends on metadata.version level 21",
            result.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_downgrade_is_no_way_up()
    {
        Update(("group.version", 0, Safe));

        Assert.Contains("Can't downgrade to a newer version.", Update(("group.version", 1, Safe)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Metadata_in_the_same_format_may_go_down()
    {
        Assert.Equal(ErrorCode.None, Update(("metadata.version", 23, Safe)).Error);
        Assert.Equal(23, _cluster.Image.Features["metadata.version"]);
    }

    [Fact]
    public void One_that_fails_fails_all()
    {
        Assert.Equal(ErrorCode.InvalidUpdateVersion, Update(("group.version", 0, Safe), ("nope", 1, Up)).Error);
        Assert.Equal(1, _cluster.Image.Features["group.version"]);
    }

    [Fact]
    public void A_broker_that_does_not_know_the_feature_holds_it_back()
    {
        Update(("group.version", 0, Safe));
        _cluster.Register(TestCluster.Registration(7) with { Features = [] });

        Assert.Contains(
            "Broker 7 does not support this feature.", Update(("group.version", 1, Up)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Share_state_stays_compacted_while_a_broker_cannot_prune_it(bool isKafka40)
    {
        _cluster.Create(new NewTopic
        {
            Name = InternalTopics.ShareGroupState,
            Assignments = [new(0, [1])],
            Configs = [new("cleanup.policy", "compact")],
        });
        _cluster.Register(TestCluster.Registration(1) with
        {
            Features = isKafka40
                ? [new("metadata.version", 7, 25)]
                : [new("share.version", 0, 1), new("metadata.version", 7, 29)],
        });

        var error = Update(("share.version", 1, Up)).Error;

        Assert.Equal(isKafka40 ? ErrorCode.InvalidUpdateVersion : ErrorCode.None, error);
        Assert.Equal(isKafka40, InternalTopics.IsShareStateCompacted(_cluster.Image));
    }

    [Fact]
    public void Transactions_move_to_no_version_that_a_broker_does_not_serve()
    {
        Update(("transaction.version", 1, Safe));
        var broker = TestCluster.Registration(7) with { Features = [new("transaction.version", 0, 1)] };
        _cluster.Register(broker);

        Assert.Equal(ErrorCode.InvalidUpdateVersion, Update(("transaction.version", 2, Up)).Error);
        Assert.Equal(ErrorCode.InvalidUpdateVersion, Update(("transaction.version", 3, Up)).Error);
        Assert.Equal(1, _cluster.Image.Features["transaction.version"]);
    }

    [Fact]
    public void A_voter_that_does_not_know_a_level_holds_it_back()
    {
        Update(("group.version", 0, Safe));
        Assert.Contains("Controller 8 has not registered", Raise().Message, StringComparison.Ordinal);

        RegisterController([]);
        Assert.Contains("Controller 8 does not support this feature", Raise().Message, StringComparison.Ordinal);

        RegisterController(FeatureLevels.Supported);
        Assert.Equal(ErrorCode.None, Raise().Error);

        UpdateFeaturesResult Raise() => _cluster.State
            .UpdateFeatures(_cluster.Image, 1, [new("group.version", 1, Up)], validateOnly: false, voters: [1, 8]).Result;

        void RegisterController(IReadOnlyList<SupportedFeature> features) => _cluster.Apply([RecordVersions.Versioned(
            ControllerRecords.ToRecord(new(8, Guid.NewGuid(), [], features)))]);
    }

    [Theory]
    [InlineData(29, 23)]
    [InlineData(30, 30)]
    [InlineData(31, 30)]
    [InlineData(32, 32)]
    [InlineData(33, 33)]
    public void A_level_with_new_records_cannot_be_left_downwards(short level, short lowest)
    {
        Assert.Equal(ErrorCode.None, Update(("metadata.version", level, Up)).Error);
        Assert.Equal(ErrorCode.InvalidUpdateVersion, Update(("metadata.version", (short)(lowest - 1), Safe)).Error);
        Assert.Equal(ErrorCode.None, Update(("metadata.version", lowest, Safe)).Error);
    }

    [Theory]
    [InlineData(31, "10.0.0.0/8", ErrorCode.UnsupportedVersion)]
    [InlineData(32, "10.0.0.0/8", ErrorCode.None)]
    [InlineData(32, "10.0.0.0/33", ErrorCode.InvalidRequest)]
    public void A_range_of_hosts_needs_its_level(short level, string host, ErrorCode error)
    {
        Update(("metadata.version", level, Up));
        AclBinding acl = new(
            AclResourceType.Topic, "t", AclPatternType.Literal, "User:a", host, AclOperation.All,
            AclPermissionType.Deny);

        Assert.Equal(error, _cluster.State.CreateAcls(_cluster.Image, [acl]).Result[0].Error);
    }

    [Theory]
    [InlineData(32, 8, ErrorCode.UnsupportedVersion)]
    [InlineData(33, 1, ErrorCode.InvalidRequest)]
    [InlineData(33, 9, ErrorCode.ControllerIdNotRegistered)]
    [InlineData(33, 8, ErrorCode.None)]
    public void A_controller_that_left_the_quorum_is_unregistered_from_its_level(short level, int id, ErrorCode error)
    {
        Update(("metadata.version", level, Up));
        _cluster.Apply([RecordVersions.Versioned(ControllerRecords.ToRecord(new(8, Guid.NewGuid(), [], [])))]);

        var decision = ControllerState.UnregisterController(_cluster.Image, id, voters: [1]);
        _cluster.Apply(decision.Records);

        Assert.Equal(error, decision.Result.ErrorCode);
        Assert.Equal(error != ErrorCode.None, _cluster.Image.Controllers.Any());
    }

    [Theory]
    [InlineData(0, 3)]
    [InlineData(1, 4)]
    public void A_snapshot_has_the_version_with_cordons_only_where_there_are_some(int count, short version)
    {
        Guid[] cordoned = [.. Enumerable.Repeat(Guid.NewGuid(), count)];
        _cluster.Register(TestCluster.Registration(1) with { CordonedDirectoryIds = cordoned });

        var stored = ImageRecords.Of(_cluster.Image).Single(one => one.Record is RegisterBrokerRecord);

        Assert.Equal(version, stored.Version);
        var read = (RegisterBrokerRecord)MetadataCodec.Decode(MetadataCodec.Encode([stored])[0]);
        Assert.Equal(cordoned, read.CordonedLogDirs?.ToArray() ?? []);
    }

    private UpdateFeaturesResult Update(params (string Name, short Level, FeatureUpgradeType Type)[] updates)
    {
        var decision = Decide(false, updates);
        _cluster.Apply(decision.Records);
        return decision.Result;
    }

    private Decision<UpdateFeaturesResult> Decide(
        bool validateOnly, params (string Name, short Level, FeatureUpgradeType Type)[] updates) =>
        _cluster.State.UpdateFeatures(
            _cluster.Image, 1, [.. updates.Select(update => new FeatureUpdate(update.Name, update.Level, update.Type))], validateOnly);
}
