using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>Lets one kind of thing follow the source once, and returns what went wrong.</summary>
public delegate Task<List<string>> SyncPart(MirrorView view, CancellationToken cancellationToken);

/// <summary>Lets all that is not a record follow a mirror's source. Its parts run side by side, so one that fails or
/// hangs holds up no other; the leaders copy the records without it.</summary>
public sealed class MirrorSync
{
    /// <summary>The name under which a failure to look at the source is reported.</summary>
    public const string SourcePart = "source";

    /// <summary>The name of the part for ACLs.</summary>
    public const string AclsPart = "acls";

    private const int ProblemsReportedMax = 5;

    // The first rounds come sooner: until one is complete, the mirror is not known to be in sync.
    private const int FirstPauseMs = 250;

    // Configs are the largest answers. With many topics they are compared in every second round, and so on.
    private const int TopicsPerRound = 100;
    private const int RoundsPerConfigsTurnMax = 12;

    private readonly MirrorLink _link;
    private readonly Func<string, string?, Task> _report;

    /// <summary>A sync that does not run yet.</summary>
    /// <param name="link">The clusters.</param>
    /// <param name="isCopying">Whether a topic is still copied, by the newest metadata.</param>
    /// <param name="report">Is told after each turn of a part what is wrong with it, or null. It does not fail.</param>
    public MirrorSync(MirrorLink link, Func<string, bool> isCopying, Func<string, string?, Task> report)
    {
        (_link, _report, Ledger) = (link, report, new(link.Time));
        var parts = new MirrorParts(link, isCopying);
        Parts = MirrorParts.Names.ToDictionary(
            name => name, SyncPart (name) => (view, token) => FollowAsync(parts, name, view, token));
    }

    /// <summary>Its parts by name. A host may add its own.</summary>
    public Dictionary<string, SyncPart> Parts { get; }

    /// <summary>Gets the outcome of each turn.</summary>
    public SyncLedger Ledger { get; init; }

    /// <summary>Is told the name of a part whose turn begins. Its result is disposed when the turn ends.</summary>
    public Func<string, IDisposable>? WatchTurn { get; init; }

    /// <summary>Runs until it is cancelled, or the source refuses the login, whose secret may have changed.</summary>
    public async Task RunAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        var turns = Parts.Keys.ToDictionary(name => name, _ => Task.CompletedTask);
        var (settings, isRefused, roundsToConfigs) = (new MirrorSettings(), false, 0);
        for (long pauseMs = FirstPauseMs; !cancellationToken.IsCancellationRequested && !isRefused; pauseMs *= 2)
        {
            await TakeTurnAsync(SourcePart, StartPartsAsync, cancellationToken).ConfigureAwait(false);
            pauseMs = Math.Min(pauseMs, settings.SyncIntervalMs);
            await Task.Delay(TimeSpan.FromMilliseconds(pauseMs), time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.WhenAll(turns.Values).ConfigureAwait(false);

        async Task<List<string>> StartPartsAsync()
        {
            // A part gets a view that is newer than all that it has read in its last turn.
            var idle = Parts.Where(part => turns[part.Key].IsCompleted).ToDictionary();
            MirrorView view;
            try
            {
                view = await _link.LookAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (KafkaException e) when (e.ErrorCode == ErrorCode.SaslAuthenticationFailed)
            {
                isRefused = true;
                throw;
            }

            settings = view.Settings;
            Ledger.Record(SourcePart, view.ReadAt, []);
            if (roundsToConfigs-- > 0)
            {
                idle.Remove(MirrorParts.Configs);
            }
            else if (idle.ContainsKey(MirrorParts.Configs))
            {
                roundsToConfigs = Math.Min(view.Followed.Count() / TopicsPerRound, RoundsPerConfigsTurnMax - 1);
            }

            var rests = view.Mirror.IsPaused || MirrorStatus.IsSwitched(view.Mirror);
            foreach (var (name, part) in rests ? [] : idle)
            {
                turns[name] = TakeTurnAsync(name, () => part(view, cancellationToken), cancellationToken);
            }

            return [];
        }
    }

    private async Task<List<string>> FollowAsync(
        MirrorParts parts, string name, MirrorView view, CancellationToken cancellationToken)
    {
        var comparison = await parts.CompareAsync(name, view, cancellationToken).ConfigureAwait(false);
        var left = await comparison.ApplyAsync().ConfigureAwait(false);
        Ledger.Record(name, view.ReadAt, [.. left, .. view.Unready], comparison.LagMs);
        return [.. left.Where(one => one.Kind == DifferenceKind.Open).Select(one => one.Text)];
    }

    private async Task TakeTurnAsync(string name, Func<Task<List<string>>> turn, CancellationToken cancellationToken)
    {
        using var watched = WatchTurn?.Invoke(name);
        List<string> problems;
#pragma warning disable CA1031 // Whatever the source answers, the part tries again.
        try
        {
            problems = await turn().ConfigureAwait(false);
        }
        catch (Exception) when (cancellationToken.IsCancellationRequested)
        {
            return;
        }
        catch (Exception e)
        {
            problems = [e is KafkaException why ? MirrorParts.Unread(name, why) : $"{e.GetType().Name}: {e.Message}"];
            Ledger.RecordFailure(name, problems[0]);
        }
#pragma warning restore CA1031

        var more = problems.Count > ProblemsReportedMax ? $" (and {problems.Count - ProblemsReportedMax} more)" : "";
        var text = problems.Count == 0 ? null : string.Join('\n', problems.Take(ProblemsReportedMax)) + more;
        await _report(name, text).ConfigureAwait(false);
    }
}
