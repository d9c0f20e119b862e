using FastLog.Coordination.Transactions;
using FastLog.Protocol;

namespace FastLog.Coordination.Tests.Transactions;

/// <summary>
/// Every request in every state, from every epoch. The coordinator is in epoch 5 of producer id 1000.
/// <para>A row is a state. In <c>Committing</c> and <c>Aborting</c> markers are being written, and <c>Committed</c> and
/// <c>Aborted</c> follow; the digit is the transaction version of the EndTxn that led there. <c>Expiring</c> and
/// <c>Expired</c> are the same after a timeout, <c>Fencing</c> and <c>Fenced</c> after another producer's
/// InitProducerId. <c>Renewed</c> is empty after the producer's own InitProducerId.</para>
/// <para>A cell is the answer: an error, or <c>ok</c> with the epoch that it gives. Where the request changes the
/// state, the new one follows after a <c>&gt;</c>. The answers are those of Kafka 4.2, but for the cells with a star,
/// which the test explains. A refusal with a <c>!</c> waits until the state is written again, unchanged.</para>
/// </summary>
public sealed class TransactionTableTests
{
    private const long ProducerId = 1_000;

    private static readonly (long Id, short Epoch)[] Senders =
        [(ProducerId, 3), (ProducerId, 4), (ProducerId, 5), (ProducerId, 6), (ProducerId + 77, 5)];

    [Fact]
    public void A_commit_in_version_1() => Check(End(isCommit: true, movesEpoch: false), """
        state                            | 3      4      5                 6       other
        Unknown                          | noId   noId   noId              noId    noId
        Empty Renewed                    | fenced fenced state!            fenced! noId!
        Ongoing                          | fenced fenced ok>PrepareCommit5 fenced! noId!
        Committing1 Committing2          | fenced fenced later             fenced  noId
        Aborting1 Aborting2              | fenced fenced later             fenced  noId
        Expiring Fencing                 | fenced fenced later             fenced  noId
        Committed1 Committed2            | fenced fenced ok                fenced! noId!
        Aborted1 Aborted2 Expired Fenced | fenced fenced state!            fenced! noId!
        """);

    [Fact]
    public void An_abort_in_version_1() => Check(End(isCommit: false, movesEpoch: false), """
        state                            | 3      4      5                6       other
        Unknown                          | noId   noId   noId             noId    noId
        Empty Renewed                    | fenced fenced state!           fenced! noId!
        Ongoing                          | fenced fenced ok>PrepareAbort5 fenced! noId!
        Committing1 Committing2          | fenced fenced later            fenced  noId
        Aborting1 Aborting2              | fenced fenced later            fenced  noId
        Expiring Fencing                 | fenced fenced later            fenced  noId
        Committed1 Committed2            | fenced fenced state!           fenced! noId!
        Aborted1 Aborted2 Expired Fenced | fenced fenced ok               fenced! noId!
        """);

    [Fact]
    public void A_commit_in_version_2() => Check(End(isCommit: true, movesEpoch: true), """
        state                            | 3      4      5                  6       other
        Unknown                          | noId   noId   noId               noId    noId
        Empty Renewed                    | fenced fenced state!             fenced! noId!
        Ongoing                          | fenced fenced ok6>PrepareCommit6 fenced! noId!
        Committing1 Committing2          | later  later  later              later   later
        Aborting1 Aborting2              | later  later  later              later   later
        Expiring Fencing                 | later  later  later              later   later
        Committed1 Committed2            | fenced ok5    state!             fenced! noId!
        Aborted1 Aborted2 Expired Fenced | fenced state  state!             fenced! noId!
        """);

    /// <summary>* Kafka passes through PrepareAbort, with no marker to write.</summary>
    [Fact]
    public void An_abort_in_version_2() => Check(End(isCommit: false, movesEpoch: true), """
        state                            | 3      4      5                   6       other
        Unknown                          | noId   noId   noId                noId    noId
        Empty Renewed                    | fenced fenced ok6>CompleteAbort6* fenced! noId!
        Ongoing                          | fenced fenced ok6>PrepareAbort6   fenced! noId!
        Committing1 Committing2          | later  later  later               later   later
        Aborting1 Aborting2              | later  later  later               later   later
        Expiring Fencing                 | later  later  later               later   later
        Committed1 Committed2            | fenced state  ok6>CompleteAbort6* fenced! noId!
        Aborted1 Aborted2 Expired Fenced | fenced ok5    ok6>CompleteAbort6* fenced! noId!
        """);

    [Fact]
    public void AddPartitionsToTxn() => Check((stand, id, epoch) => Name(stand.Add(id, epoch, 1)), """
        state                            | 3      4      5           6       other
        Unknown                          | noId   noId   noId        noId    noId
        Empty Renewed Ongoing            | fenced fenced ok>Ongoing5 fenced! noId!
        Committing1 Committing2          | later  later  later       later   later
        Aborting1 Aborting2              | later  later  later       later   later
        Expiring Fencing                 | later  later  later       later   later
        Committed1 Committed2            | fenced fenced ok>Ongoing5 fenced! noId!
        Aborted1 Aborted2 Expired Fenced | fenced fenced ok>Ongoing5 fenced! noId!
        """);

    [Fact]
    public void AddPartitionsToTxn_that_only_verifies() => Check(
        (stand, id, epoch) => Name(stand.Verify(id, epoch, 0)),
        """
        state                            | 3      4      5     6       other
        Unknown                          | noId   noId   noId  noId    noId
        Empty Renewed                    | fenced fenced abort fenced! noId!
        Ongoing                          | fenced fenced ok    fenced! noId!
        Committing1 Committing2          | fenced fenced later fenced  noId
        Aborting1 Aborting2              | fenced fenced later fenced  noId
        Expiring Fencing                 | fenced fenced later fenced  noId
        Committed1 Committed2            | fenced fenced abort fenced! noId!
        Aborted1 Aborted2 Expired Fenced | fenced fenced abort fenced! noId!
        """);

    /// <summary>
    /// * Kafka lets a producer of an old epoch abort the open transaction, and gives the epoch of the coordinator's
    /// abort to the producer of before, even to one that another has followed.
    /// </summary>
    [Fact]
    public void InitProducerId_of_a_producer_that_goes_on() => Check(Init, """
        state                   | 3          4           5                   6                   other
        Unknown                 | ok0>Empty0 ok0>Empty0  ok0>Empty0          ok0>Empty0          ok0>Empty0
        Empty                   | fenced     fenced      ok6>Empty6          fenced              fenced
        Renewed                 | fenced     ok5         ok6>Empty6          fenced              fenced
        Ongoing                 | fenced*    fenced*     later>PrepareAbort6 later>PrepareAbort6 fenced
        Committing1 Committing2 | later      later       later               later               later
        Aborting1 Aborting2     | later      later       later               later               later
        Expiring Fencing        | later      later       later               later               later
        Committed1 Aborted1     | fenced     fenced      ok6>Empty6          fenced              fenced
        Committed2 Aborted2     | fenced     ok5         ok6>Empty6          fenced              fenced
        Expired                 | fenced     ok6>Empty6* ok6>Empty6          fenced              fenced
        Fenced                  | fenced     fenced*     ok6>Empty6          fenced              fenced
        """);

    [Fact]
    public void InitProducerId_of_a_new_producer() => Check((stand, _, _) => Init(stand, -1, -1), """
        state                            | none
        Unknown                          | ok0>Empty0
        Empty Renewed                    | ok6>Empty6
        Ongoing                          | later>PrepareAbort6
        Committing1 Committing2          | later
        Aborting1 Aborting2              | later
        Expiring Fencing                 | later
        Committed1 Committed2            | ok6>Empty6
        Aborted1 Aborted2 Expired Fenced | ok6>Empty6
        """);

    private static void Check(Func<TransactionStand, long, short, string> ask, string table)
    {
        List<string> expected = [];
        List<string> seen = [];
        foreach (var row in table.Split('\n').Skip(1).Select(line => line.Split('|')))
        {
            foreach (var state in Words(row[0]))
            {
                foreach (var (cell, (id, epoch)) in Words(row[1]).Zip(Senders))
                {
                    using var stand = StandIn(state);
                    var before = stand.Shard.Find(TransactionStand.Id);
                    var answer = ask(stand, id, epoch);
                    var after = stand.Shard.Find(TransactionStand.Id);
                    var change = ReferenceEquals(before, after) ? ""
                        : IsSame(before, after!) ? "!"
                        : $">{after!.State}{after.ProducerEpoch}";
                    expected.Add($"{state} {id}/{epoch}: {cell.TrimEnd('*')}");
                    seen.Add($"{state} {id}/{epoch}: {answer}{change}");
                }
            }
        }

        Assert.Empty(seen.Except(expected));
    }

    private static bool IsSame(Transaction? before, Transaction after) =>
        before?.Partitions.SetEquals(after.Partitions) == true
        && before == after with { Partitions = before.Partitions };

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static TransactionStand StandIn(string state)
    {
        var stand = new TransactionStand();
        if (state == "Unknown")
        {
            return stand;
        }

        var epoch = (short)(state is "Empty" or "Ongoing" || state.EndsWith('1') ? 5 : 4);
        Assert.Equal(ProducerId, stand.Init().ProducerId);
        stand.MoveToEpoch(epoch);
        if (state is not ("Empty" or "Renewed"))
        {
            stand.Add(ProducerId, epoch, 0);
        }

        switch (state)
        {
            case "Renewed":
                stand.Init(ProducerId, epoch);
                break;
            case "Expiring" or "Expired":
                stand.TimeOut();
                break;
            case "Fencing" or "Fenced":
                stand.Init();
                break;
            case [var kind, .., '1' or '2']:
                stand.End(ProducerId, epoch, isCommit: kind == 'C', movesEpoch: state.EndsWith('2'));
                break;
            default:
                break;
        }

        if (stand.State.IsEnding && !state.Contains("ing", StringComparison.Ordinal))
        {
            stand.Complete();
        }

        Assert.Equal(5, stand.State.ProducerEpoch);
        return stand;
    }

    private static Func<TransactionStand, long, short, string> End(bool isCommit, bool movesEpoch) =>
        (stand, id, epoch) =>
        {
            var answer = stand.End(id, epoch, isCommit, movesEpoch);
            return Name(answer.ErrorCode, movesEpoch ? answer.ProducerEpoch : null);
        };

    private static string Init(TransactionStand stand, long id, short epoch)
    {
        var answer = stand.Init(id, epoch);
        return Name(answer.ErrorCode, answer.ProducerEpoch);
    }

    private static string Name(ErrorCode error, short? epoch = null) => error switch
    {
        ErrorCode.None => $"ok{epoch}",
        ErrorCode.ConcurrentTransactions => "later",
        ErrorCode.ProducerFenced => "fenced",
        ErrorCode.InvalidTxnState => "state",
        ErrorCode.InvalidProducerIdMapping => "noId",
        ErrorCode.TransactionAbortable => "abort",
        _ => $"{error}",
    };
}
