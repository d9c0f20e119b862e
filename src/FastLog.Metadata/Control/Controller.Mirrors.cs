using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Control;

/// <content>Mirrors of other clusters.</content>
public sealed partial class Controller
{
    /// <summary>Creates, changes or deletes a mirror.</summary>
    public async ValueTask<AlterMirrorResponse> AlterMirrorAsync(AlterMirrorRequest request)
    {
        var outcome = await RunAsync(image => State.AlterMirror(image, request, UnixMs), CancellationToken.None)
            .ConfigureAwait(false);
        return outcome.Result ?? new() { ErrorCode = outcome.Error, ErrorMessage = outcome.Message };
    }

    /// <summary>A broker tells of the mirrored partitions that it leads.</summary>
    public async ValueTask<ReportMirrorsResponse> ReportMirrorsAsync(ReportMirrorsRequest request)
    {
        var outcome = await DecideAsync((image, _) => ControllerState.ReportMirrors(image, request))
            .ConfigureAwait(false);
        return outcome.Result ?? new() { ErrorCode = outcome.Error };
    }
}
