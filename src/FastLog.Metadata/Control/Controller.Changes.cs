using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace FastLog.Metadata.Control;

/// <content>The history of changes.</content>
public sealed partial class Controller
{
    /// <summary>Records what clients have changed on a broker.</summary>
    public async ValueTask<ReportChangesResponse> ReportChangesAsync(ReportChangesRequest request)
    {
        var changes = request.Changes.Select(one => Change.Decode(one.Data)).OfType<Change>().ToList();
        var outcome = await DecideAsync((image, _) => new Decision<bool>(RecordsOf(NewIn(image)), true))
            .ConfigureAwait(false);
        return new() { ErrorCode = outcome.Error };

        // A broker that got no answer sends its report again.
        IEnumerable<Change> NewIn(MetadataImage image) => changes.Where(change =>
            image.Changes.Find(change) is not { } known
            || known.TimeMs != change.TimeMs
            || change.Details.Except(known.Details).Any());
    }

    // Entries that would push each other out are not written, which bounds what they add to a batch.
    private static List<MetadataRecord> RecordsOf(IEnumerable<Change> changes) =>
        [.. ChangeHistory.Empty.With(changes).All.Select(change => RecordVersions.Versioned(change.ToRecord()))];

    /// <summary>Decides, and writes who asked for it with the same append. The entries come first, so that even a
    /// decision of several batches leaves no change without its author.</summary>
    private async ValueTask<Outcome<TResult>> DecideForAsync<TResult>(
        Author? author, Func<MetadataImage, Decision<TResult>> decide, bool isAtomic, CancellationToken cancellation)
    {
        List<Change> changes = [];
        var outcome = await DecideAsync((image, _) => Sign(image, decide(image)), isAtomic, cancellation)
            .ConfigureAwait(false);
        foreach (var change in outcome.Error == ErrorCode.None ? changes : [])
        {
            _logger.LogInformation("Change: {Change}", change);
        }

        return outcome;

        Decision<TResult> Sign(MetadataImage image, Decision<TResult> decision)
        {
            if (author is null)
            {
                return decision;
            }

            var timeMs = UnixMs;
            changes = new ChangeDescriber(image, author, Config).Describe(decision.Records)
                .ConvertAll(change => change.By(author, timeMs));
            return decision with { Records = [.. RecordsOf(changes), .. decision.Records] };
        }
    }
}
