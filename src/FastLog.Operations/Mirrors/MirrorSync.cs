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

    /// <summary>The name of the part that a host adds for ACLs.</summary>
    public const string AclsPart = "acls";

    private const int ProblemsNotedMax = 5;

    private readonly MirrorLink _link;
    private readonly Func<string, string?, Task> _report;

    /// <summary>A sync that does not run yet.</summary>
    /// <param name="link">The clusters.</param>
    /// <param name="isCopying">Whether a topic is still copied, by the newest metadata.</param>
    /// <param name="report">Is told after each turn of a part what is wrong with it, or null. It does not fail.</param>
    public MirrorSync(MirrorLink link, Func<string, bool> isCopying, Func<string, string?, Task> report)
    {
        (_link, _report) = (link, report);
        var topics = new TopicSync(link);
        Parts = new()
        {
            ["topics"] = topics.FollowTopicsAsync,
            ["configs"] = topics.FollowConfigsAsync,
            ["groups"] = new GroupSync(link, isCopying).FollowAsync,
        };
    }

    /// <summary>Its parts by name. A host may add its own.</summary>
    public Dictionary<string, SyncPart> Parts { get; }

    /// <summary>Runs until it is cancelled, or the source refuses the login, whose secret may have changed.</summary>
    public async Task RunAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        var turns = Parts.Keys.ToDictionary(name => name, _ => Task.CompletedTask);
        var (settings, isRefused) = (new MirrorSettings(), false);
        while (!cancellationToken.IsCancellationRequested && !isRefused)
        {
            await TakeTurnAsync(SourcePart, StartPartsAsync, cancellationToken).ConfigureAwait(false);
            var interval = TimeSpan.FromMilliseconds(settings.SyncIntervalMs);
            await Task.Delay(interval, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.WhenAll(turns.Values).ConfigureAwait(false);

        async Task<List<string>> StartPartsAsync()
        {
            // A part gets a view that is newer than all that it has read in its last turn.
            var idle = Parts.Where(part => turns[part.Key].IsCompleted).ToList();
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
            var rests = view.Mirror.IsPaused || MirrorStatus.IsSwitched(view.Mirror);
            foreach (var (name, part) in rests ? [] : idle)
            {
                turns[name] = TakeTurnAsync(name, () => part(view, cancellationToken), cancellationToken);
            }

            return [];
        }
    }

    private async Task TakeTurnAsync(string name, Func<Task<List<string>>> turn, CancellationToken cancellationToken)
    {
        List<string> problems;
#pragma warning disable CA1031 // Whatever the source answers, the part tries again.
        try
        {
            problems = await turn().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            problems = [e is KafkaException ? e.Message : $"{e.GetType().Name}: {e.Message}"];
        }
#pragma warning restore CA1031

        if (!cancellationToken.IsCancellationRequested)
        {
            var more = problems.Count > ProblemsNotedMax ? $" (and {problems.Count - ProblemsNotedMax} more)" : "";
            var text = problems.Count == 0 ? null : string.Join('\n', problems.Take(ProblemsNotedMax)) + more;
            await _report(name, text).ConfigureAwait(false);
        }
    }
}
