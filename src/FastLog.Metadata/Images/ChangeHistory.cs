using System.Collections.Immutable;

namespace FastLog.Metadata.Images;

/// <summary>
/// The newest changes of each kind, with repeats merged. Immutable, and a function of the entries that were added, so
/// all nodes keep the same ones.
/// </summary>
public sealed class ChangeHistory
{
    /// <summary>The memory that the entries of one kind may take: enough for about 2,000.</summary>
    internal const int KindBytesMax = 1280 * 1024;

    private const int EntryOverheadBytes = 400;

    private readonly ImmutableDictionary<string, Kept> _kinds;
    private readonly ImmutableDictionary<Change, long> _numbers;
    private readonly long _nextNumber;

    private ChangeHistory(
        ImmutableDictionary<string, Kept> kinds, ImmutableDictionary<Change, long> numbers, long nextNumber) =>
        (_kinds, _numbers, _nextNumber) = (kinds, numbers, nextNumber);

    /// <summary>The history without entries.</summary>
    public static ChangeHistory Empty { get; } = new(
        ImmutableDictionary<string, Kept>.Empty,
        ImmutableDictionary.Create<Change, long>(EqualityComparer<Change>.Create(IsRepeat, HashOf)),
        0);

    /// <summary>Whether it has no entries.</summary>
    public bool IsEmpty => _numbers.IsEmpty;

    /// <summary>The entries, gaps too, in the order in which they were added or last repeated.</summary>
    public IEnumerable<Change> All =>
        _kinds.Values.SelectMany(kind => kind.Entries).OrderBy(entry => entry.Key).Select(entry => entry.Value);

    /// <summary>The entry that a change would repeat, or null.</summary>
    public Change? Find(Change change) =>
        _numbers.TryGetValue(change, out var number) ? _kinds[change.Kind].Entries[number] : null;

    /// <summary>Adds changes.</summary>
    public ChangeHistory With(IEnumerable<Change> changes) =>
        changes.Aggregate(this, (history, change) => history.With(change));

    /// <summary>Adds a change. The oldest entries of its kind make room for it. A user who has half of the kind's room
    /// gives up their own, so that nobody can erase the history of others with a flood of changes. Each entry that goes
    /// leaves a gap, so that nobody can erase their own unseen.</summary>
    public ChangeHistory With(Change change)
    {
        var numbers = _numbers;
        var (entries, bytes, ofUsers) = _kinds.GetValueOrDefault(change.Kind)
            ?? new(ImmutableSortedDictionary<long, Change>.Empty, 0, []);
        var user = change.Author.User;
        if (Find(change) is { } earlier)
        {
            Remove(earlier);
            change = earlier.Merge(change);
        }

        (entries, numbers) = (entries.Add(_nextNumber, change), numbers.Add(change, _nextNumber));
        Count(user, SizeOf(change));
        List<Change> dropped = [];
        while (bytes > KindBytesMax)
        {
            var hasHalf = ofUsers[user] > KindBytesMax / 2;
            dropped.Add(entries.Values.First(entry => !hasHalf || entry.Author.User == user));
            Remove(dropped[^1]);
        }

        return new ChangeHistory(_kinds.SetItem(change.Kind, new(entries, bytes, ofUsers)), numbers, _nextNumber + 1)
            .With(dropped.Where(entry => entry.Kind != ChangeKinds.Gap).Select(entry => entry.ToGap()));

        void Remove(Change entry)
        {
            (entries, numbers) = (entries.Remove(numbers[entry]), numbers.Remove(entry));
            Count(entry.Author.User, -SizeOf(entry));
        }

        void Count(string owner, int added)
        {
            var owned = ofUsers.GetValueOrDefault(owner) + added;
            (bytes, ofUsers) = (bytes + added, owned > 0 ? ofUsers.SetItem(owner, owned) : ofUsers.Remove(owner));
        }
    }

    private static int SizeOf(Change change) =>
        EntryOverheadBytes + change.Texts.Sum(text => text.Length * sizeof(char));

    private static bool IsRepeat(Change? one, Change? other) => SubjectOf(one!) == SubjectOf(other!);

    private static int HashOf(Change change) => SubjectOf(change).GetHashCode();

    private static (string, string, string, string, Author, string) SubjectOf(Change change) => (
        change.Kind,
        change.ResourceType,
        change.Resource,
        change.Topic,
        change.Author,
        ChangeKinds.IsByPartition(change.Kind) ? "" : string.Join('\n', change.Details));

    private sealed record Kept(
        ImmutableSortedDictionary<long, Change> Entries, int Bytes, ImmutableDictionary<string, int> BytesOfUsers);
}
