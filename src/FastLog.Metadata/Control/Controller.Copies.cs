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

    private long _formingEndMs;
    private long _grownOffset = -1;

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

    private async Task GrowSystemTopicsAsync()
    {
        // The decision depends on the metadata alone, so a cluster in which nothing changes is not looked at.
        var offset = Current.LastOffset;
        if (offset == _grownOffset)
        {
            return;
        }

        var (error, _, lines) = await DecideAsync((image, _) => _state.GrowSystemTopics(image)).ConfigureAwait(false);
        _grownOffset = error == ErrorCode.None ? offset : -1;
        foreach (var line in lines ?? [])
        {
            _logger.LogInformation("{Change}", line);
        }
    }
}
