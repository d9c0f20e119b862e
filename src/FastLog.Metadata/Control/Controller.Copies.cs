using FastLog.Metadata.Images;
using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Metadata.Control;

/// <content>Topics get their copies although the brokers of a cluster come one after the other.</content>
public sealed partial class Controller
{
    private long _formingEndMs;
    private long _grownOffset = -1;

    /// <summary>How many brokers a new cluster is expected to get: one for each voter. But the voters may be dedicated
    /// controllers. So it is 0 once all of them run, and no broker has come for as long as one may take to register.
    /// </summary>
    private int CountExpectedBrokers(MetadataImage image)
    {
        if (image.Controllers.Count < _quorum.Voters.Count)
        {
            ExpectMoreBrokers();
        }

        return NowMs < Volatile.Read(ref _formingEndMs) ? _quorum.Voters.Count : 0;
    }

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
