using FastLog.Platform.Memory;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Coordination.Runtime;

/// <summary>
/// One turn of a shard: a request, a deadline or a change of the metadata goes in; records to write and answers to
/// give come out. Whoever decides reads the shard's state, the time and the view of what is outside of it, and does
/// nothing but fill this in, so the same decisions run under a simulated clock and log.
/// <para>
/// What happens then, in this order: the records are appended as one atomic batch; they are replayed into the state
/// (except for those that the state shows already); the <see cref="OnAppended"/> actions run; and once all that was
/// ever appended up to here is durable, the answers are given. So no answer tells of anything that a crash could take
/// back. When the log refuses the batch, nothing is replayed, this turn's answers become errors, and the
/// <see cref="OnRefused"/> action runs in a turn of its own.
/// </para>
/// </summary>
public sealed class Turn
{
    // Most turns write one record at most, give one answer, and have nothing to follow.
    private readonly List<CoordinatorRecord> _records = new(1);
    private readonly List<Answer> _answers = new(1);
    private List<Action<Turn>>? _onAppended;
    private Action<Turn, ErrorCode>? _onRefused;
    private IStateRoom? _room;

    /// <summary>Begins a turn.</summary>
    /// <param name="nowMs">The time, in milliseconds since 1970.</param>
    /// <param name="view">See <see cref="View"/>.</param>
    public Turn(long nowMs, object? view)
    {
        NowMs = WallMs = nowMs;
        View = view;
    }

    /// <summary>The time for deadlines. It never goes back from one turn to the next, and is never stored.</summary>
    public long NowMs { get; }

    /// <summary>The wall clock's time, for records. It jumps when the clock is set.</summary>
    public long WallMs { get; init; }

    /// <summary>The time by which offsets expire. Both clocks have reached it, so a jump deletes nothing.</summary>
    public long ExpiryMs => Math.Min(NowMs, WallMs);

    /// <summary>What <see cref="IShard.TakeView"/> gave for this turn.</summary>
    public object? View { get; }

    /// <summary>The epoch in which this broker leads the shard's partition.</summary>
    public int LeaderEpoch { get; init; }

    /// <summary>The producer's transaction that the records belong to; null for the coordinator's own.</summary>
    public ProducerTransaction? Transaction { get; private set; }

    /// <summary>The transaction that this turn ends; null for none.</summary>
    public TransactionMarker? Marker { get; private set; }

    /// <summary>What is to be written, in order.</summary>
    public IReadOnlyList<CoordinatorRecord> Records => _records;

    /// <summary>The deadline that this turn runs; null when it runs none.</summary>
    internal Deadline? Due { get; set; }

    /// <summary>What the operator should know of this turn, for the broker's log; null as a rule.</summary>
    internal string? Warning { get; set; }

    /// <summary>The <see cref="OnRefused"/> action, or null.</summary>
    internal Action<Turn, ErrorCode>? Refusal => _onRefused;

    /// <summary>Whether the answers are given even when the log refuses the records.</summary>
    internal bool AreAnswersKept { get; private set; }

    /// <summary>The answers, to be given once everything they tell of is durable.</summary>
    internal IReadOnlyList<Answer> Answers => _answers;

    /// <summary>Writes a record; the state changes when it is replayed.</summary>
    /// <param name="record">The record.</param>
    public void Write(CoordinatorRecord record) => _records.Add(record);

    /// <summary>
    /// Writes a record that says what the state says already: it is not replayed. This is for a state of which only a
    /// part is ever written, so that replaying the record would lose the rest.
    /// </summary>
    /// <param name="record">The record.</param>
    public void WriteApplied(CoordinatorRecord record) => _records.Add(record with { IsApplied = true });

    /// <summary>All that this turn writes belongs to a producer's transaction.</summary>
    /// <param name="transaction">The transaction.</param>
    public void WriteIn(ProducerTransaction transaction)
    {
        Invariant.Check(Marker is null, "a turn writes records or a marker");
        Transaction = transaction;
    }

    /// <summary>Writes the marker of a transaction, and nothing else.</summary>
    /// <param name="marker">The marker.</param>
    public void End(TransactionMarker marker)
    {
        Invariant.Check(_records.Count == 0 && Transaction is null, "a turn writes records or a marker");
        Marker = marker;
    }

    /// <summary>Answers a request, the one of this turn or one that waited.</summary>
    /// <param name="reply">Takes the answer; called once.</param>
    /// <param name="response">The answer.</param>
    /// <typeparam name="TResponse">The type of the answer.</typeparam>
    public void Answer<TResponse>(Action<TResponse> reply, TResponse response)
        where TResponse : class, IFailable => _answers.Add(new Answer<TResponse>(reply, response));

    /// <summary>Does more once the records are appended and replayed; may answer, but write nothing.</summary>
    /// <param name="action">What to do, with this turn.</param>
    public void OnAppended(Action<Turn> action) => (_onAppended ??= []).Add(action);

    /// <summary>
    /// What to do when the log refuses the records: undo what this turn changed without a record, and answer the
    /// requests of earlier turns that wait for it. This turn's own answers become errors without it, unless
    /// <see cref="KeepAnswersWhenRefused"/> was called.
    /// </summary>
    /// <param name="action">
    /// What to do, with a new turn and the error: one that every client of a coordinator knows.
    /// </param>
    public void OnRefused(Action<Turn, ErrorCode> action)
    {
        Invariant.Check(_onRefused is null, "one way out of a refused turn");
        _onRefused = action;
    }

    /// <summary>
    /// This turn's answers are true whether or not its records are stored: they are given even if the log refuses.
    /// </summary>
    public void KeepAnswersWhenRefused() => AreAnswersKept = true;

    /// <summary>Bounds the new state that this turn may keep by its client's room. Other turns keep all.</summary>
    public Turn Within(IStateRoom? room)
    {
        _room = room;
        return this;
    }

    /// <summary>Takes room for new state. Without it the answer is <see cref="LogErrors.NoRoom"/>.</summary>
    internal bool TryKeep(StateKind kind, string name, long bytes, bool isRunning = false) =>
        _room?.TryTake(kind, name, bytes, isRunning) ?? true;

    /// <summary>Runs the <see cref="OnAppended"/> actions: the records are in the log, and replayed.</summary>
    internal void CompleteAppend()
    {
        var written = _records.Count;
        for (var i = 0; i < _onAppended?.Count; i++)
        {
            _onAppended[i](this);
        }

        Invariant.Check(_records.Count == written, "what follows an append writes nothing");
    }
}
