using FastLog.Metadata.Images;
using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Metadata.Control;

/// <content>Topics get their copies although the brokers of a cluster come one after the other.</content>
public sealed partial class Controller
{
    // Dedicated controllers may have any number of brokers. They wait only for those that start together, and not as
    // long as a client waits for its topic: KafkaJS gives up after five seconds.
    private const int DedicatedWaitMs = 2_000;

    // Reports of disks come with heartbeats, which are two seconds apart by default.
    private const int RoomLookPeriodMs = 2_000;

    private long _formingEndMs;
    private long _followedOffset = -1;
    private long _roomLookMs = long.MaxValue;

    /// <summary>How many brokers a new cluster is expected to get: one for each voter, or 0 once it stops waiting.
    /// </summary>
    private int CountExpectedBrokers(MetadataImage image)
    {
        // A voter that has not started yet is most likely a broker too, if this node is.
        if (Config.IsBroker && image.Controllers.Count < _quorum.Voters.Count)
        {
            ExpectMoreBrokers();
        }

        return NowMs < Volatile.Read(ref _formingEndMs) ? _quorum.Voters.Count : 0;
    }

    private void ExpectMoreBrokers() => Volatile.Write(
        ref _formingEndMs, NowMs + (Config.IsBroker ? Config.InitialBrokerRegistrationTimeoutMs : DedicatedWaitMs));

    private async Task FollowDefaultsAsync()
    {
        // Unless a topic waits for room, a cluster in which nothing changes is not looked at.
        var offset = Current.LastOffset;
        if (offset == _followedOffset && NowMs < _roomLookMs)
        {
            return;
        }

        Lazy<IDiskRoom?>? room = null;
        var (error, _, lines) = await DecideAsync(
            (image, _) => _state.FollowDefaults(image, room = new(() => _state.Options.MeasureRoom(image))))
            .ConfigureAwait(false);
        _followedOffset = error == ErrorCode.None ? offset : -1;
        _roomLookMs = room is { IsValueCreated: true } ? NowMs + RoomLookPeriodMs : long.MaxValue;
        foreach (var line in lines ?? [])
        {
            _logger.LogInformation("{Change}", line);
        }
    }
}
