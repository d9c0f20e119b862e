namespace FastLog.Platform;

/// <summary>
/// Bounds how much background work of one kind runs on all disks together. Work on a disk that stands still cannot be
/// stopped, so the other disks may use its seat meanwhile. At worst the bound holds for each disk. Not thread-safe.
/// </summary>
/// <param name="countMax">The number of seats.</param>
/// <param name="diskOf">The disk that a piece of work needs; null for none.</param>
public sealed class DiskSeats<T>(Func<int> countMax, Func<T, DiskExecutor?> diskOf)
    where T : class
{
    private readonly LinkedList<T> _waiting = [];
    private readonly List<T> _seated = [];

    public bool IsAnyWaiting => _waiting.Count > 0;

    public bool IsSeated(T work) => _seated.Contains(work);

    public void Ask(T work) => _waiting.AddLast(work);

    public void Leave(T work) => _seated.Remove(work);

    /// <summary>Seats the oldest work that may begin; null for none. Time alone can change the answer.</summary>
    public T? Admit()
    {
        if (!IsAnyWaiting || (_seated.Count < countMax() ? _waiting.First!.Value : FindOvertaker()) is not { } next)
        {
            return null;
        }

        _waiting.Remove(next);
        _seated.Add(next);
        return next;
    }

    private T? FindOvertaker()
    {
        Dictionary<DiskExecutor, bool> known = [];
        return _seated.Count(Moves) < countMax() ? _waiting.FirstOrDefault(Moves) : null;

        bool Moves(T work) => diskOf(work) is not { } disk
            || (known.TryGetValue(disk, out var moves) ? moves : known[disk] = !disk.StandsStill());
    }
}
