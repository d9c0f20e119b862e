using FastLog.Client;

namespace FastLog.Operations.Mirrors;

/// <summary>The comparison of all that is not a record, in parts that fail independently. The sync, the promotion and
/// the verification all use it, so they agree on what "in sync" means.</summary>
internal sealed class MirrorParts
{
    public const string Topics = "topics";
    public const string Configs = "configs";
    public const string Starts = "starts";
    public const string Gaps = "gaps";
    public const string Groups = "groups";
    public const string Acls = MirrorSync.AclsPart;
    public const string Schemas = "schemas";

    private readonly Dictionary<string, Func<MirrorView, CancellationToken, Task<Comparison>>> _parts;

    /// <param name="link">The clusters.</param>
    /// <param name="isCopying">Whether a topic is still copied. It is asked right before each change.</param>
    public MirrorParts(MirrorLink link, Func<string, bool> isCopying) => _parts = new()
    {
        [Topics] = new TopicSync(link).CompareAsync,
        [Configs] = new ConfigSync(link, isCopying).CompareAsync,
        [Starts] = new StartComparison(link).CompareAsync,
        [Gaps] = new GapComparison(link).CompareAsync,
        [Groups] = new GroupSync(link, isCopying).CompareAsync,
        [Acls] = new AclSync(link, isCopying).CompareAsync,
        [Schemas] = new SchemaSync(link).CompareAsync,
    };

    public static IReadOnlyList<string> Names { get; } = [Topics, Configs, Starts, Gaps, Groups, Acls, Schemas];

    public Task<Comparison> CompareAsync(string name, MirrorView view, CancellationToken cancellationToken) =>
        _parts[name](view, cancellationToken);

    /// <summary>The differences in some parts. A part that cannot be read is a difference too.</summary>
    /// <param name="names">The parts.</param>
    /// <param name="view">The mirror.</param>
    /// <param name="applies">Whether to repair them. The result still lists all that was found.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task<List<Difference>> FindAsync(
        IEnumerable<string> names, MirrorView view, bool applies, CancellationToken cancellationToken)
    {
        var found = await Task.WhenAll(names.Select(FindInAsync)).ConfigureAwait(false);
        return [.. found.SelectMany(part => part).Concat(view.Unready).DistinctBy(one => one.Text)];

        async Task<IEnumerable<Difference>> FindInAsync(string name)
        {
            List<Difference> differences;
            try
            {
                var comparison = await CompareAsync(name, view, cancellationToken).ConfigureAwait(false);
                var left = applies ? await comparison.ApplyAsync().ConfigureAwait(false) : [];
                differences = [.. left, .. comparison.Differences];
            }
            catch (KafkaException e)
            {
                differences = Difference.Unread(Unread(name, e));
            }

            return differences.Select(
                one => one.Kind == DifferenceKind.Open ? one with { Text = $"{name}: {one.Text}" } : one);
        }
    }

    /// <summary>Why a part was not compared. A failure that passes by itself needs no advice.</summary>
    public static string Unread(string name, KafkaException failure) =>
        failure.IsRetriable ? failure.Message : Unread(name, failure.Message);

    /// <summary>Why a part was not compared, and how to do without it.</summary>
    public static string Unread(string name, string cause) => name switch
    {
        Configs => $"{cause} ('mirror update --topic-configs false' turns off mirroring of topic configs)",
        Groups or Acls => $"{cause} ('mirror update --{name} false' stops mirroring them)",
        _ => cause,
    };
}
