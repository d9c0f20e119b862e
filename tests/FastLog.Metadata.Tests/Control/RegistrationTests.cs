using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Tests.Control;

public sealed class RegistrationTests
{
    private readonly BrokerSessions _sessions = new(9000);
    private readonly TestCluster _cluster = new(brokers: 0);

    public RegistrationTests()
    {
        _cluster.Apply(ControllerState.Bootstrap(_cluster.Image));
        Register(BrokerRequests.Registration(1, _cluster.Image.ClusterId));
    }

    [Fact]
    public void What_makes_no_sense_is_refused()
    {
        Refused(ErrorCode.InconsistentClusterId, request => request.ClusterId = "other");
        Refused(ErrorCode.InvalidRegistration, request => request.LogDirs.Clear());
        Refused(ErrorCode.InvalidRegistration, request => request.LogDirs.Add(DirectoryIds.Unassigned));
        Refused(ErrorCode.InvalidRegistration, request => request.LogDirs.Add(BrokerRequests.DirectoryOf(2)));
        Refused(ErrorCode.InvalidRegistration, request => request.LogDirs.Add(BrokerRequests.DirectoryOf(1)));
        Refused(ErrorCode.UnsupportedVersion, request => request.Features.Clear());
        Refused(ErrorCode.UnsupportedVersion, request => request.Features[0].MaxSupportedVersion = 0);
        Refused(ErrorCode.BrokerIdNotRegistered, request => request.IsMigratingZkBroker = true);

        void Refused(ErrorCode error, Action<BrokerRegistrationRequest> change)
        {
            var request = BrokerRequests.Registration(2, _cluster.Image.ClusterId);
            change(request);
            Assert.Equal((error, -1), (Register(request).ErrorCode, Register(request).BrokerEpoch));
            Assert.Null(_cluster.Image.FindBroker(2));
        }
    }

    [Fact]
    public void Another_process_with_the_same_id_waits_until_the_first_is_silent()
    {
        var other = BrokerRequests.Registration(1, _cluster.Image.ClusterId, incarnation: 2);
        Assert.Equal(ErrorCode.DuplicateBrokerRegistration, Register(other, nowMs: 9000).ErrorCode);
        Assert.Equal(ErrorCode.None, Register(other, nowMs: 9001).ErrorCode);
    }

    [Fact]
    public void The_same_run_may_change_what_it_said_and_keeps_its_epoch()
    {
        var before = _cluster.Image.FindBroker(1)!;
        var request = BrokerRequests.Registration(1, _cluster.Image.ClusterId);
        request.Listeners[0].Port = 7;

        Assert.Equal(before.Epoch, Register(request).BrokerEpoch);

        Assert.Equal(7, _cluster.Image.FindBroker(1)!.EndPoints[0].Port);
        Assert.Equal(before.Epoch, _cluster.Image.FindBroker(1)!.Epoch);
    }

    [Fact]
    public void A_broker_that_has_run_Kafka_is_told_once_the_configs_that_Kafka_drops()
    {
        const string DeadLetters = "fastlog.share.dead.letter.topic";
        _cluster.StartBroker(2);
        _cluster.Create(new()
        {
            Name = "t",
            Configs = [new("delete.topic.enable", "false"), new("retention.ms", "5")],
        });
        _cluster.Alter(new ConfigAlteration(
            new(ConfigResourceType.Group, "g"),
            [new(DeadLetters, ConfigOperationKind.Set, "d") { SetBy = "User:a@h" }]));
        var request = BrokerRequests.Registration(1, _cluster.Image.ClusterId);
        request.Features.Add(new() { Name = "fastlog.file", MaxSupportedVersion = 1 });

        Assert.Equal([("delete.topic.enable", ""), (DeadLetters, "User:a@h")], Repeated());
        Assert.Empty(Repeated());

        List<(string, string)> Repeated()
        {
            var records = _cluster.State
                .RegisterBroker(_cluster.Image, _sessions, request, _cluster.Image.LastOffset + 1, nowMs: 0).Records;
            _cluster.Apply(records);
            return [.. records.Select(one => one.Record).OfType<ConfigRecord>().Select(one => (one.Name, one.SetBy))];
        }
    }

    private BrokerRegistrationResponse Register(BrokerRegistrationRequest request, long nowMs = 0)
    {
        var decision = _cluster.State.RegisterBroker(
            _cluster.Image, _sessions, request, _cluster.Image.LastOffset + 1, nowMs);
        _cluster.Apply(decision.Records);
        return decision.Result;
    }
}
