using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Metadata.Control;

/// <content>Topics get their copies although the brokers of a cluster come one after the other.</content>
public sealed partial class Controller
{
    private long _formingEndMs;
    private long _grownOffset = -1;

    /// <summary>How many brokers a new cluster is expected to get: one for each voter. The voters may be dedicated
    /// controllers, so it is 0 once no broker has come for as long as a broker may take to register.</summary>
    private int ExpectedBrokersCount => NowMs < Volatile.Read(ref _formingEndMs) ? _quorum.Voters.Count : 0;

    private void ExpectMoreBrokers() =>
        Volatile.Write(ref _formingEndMs, NowMs + Config.InitialBrokerRegistrationTimeoutMs);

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
