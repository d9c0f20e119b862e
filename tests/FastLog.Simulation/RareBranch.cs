using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mirrors;

namespace FastLog.Simulation;

/// <summary>Something that nodes seldom do. A clean run says nothing about a branch that it never reached.</summary>
/// <param name="Name">What is printed.</param>
/// <param name="Mark">What an event or a node's log line contains when the branch is reached.</param>
/// <param name="Profile">A profile that has to reach it.</param>
internal sealed record RareBranch(string Name, string Mark, string Profile)
{
    public static IReadOnlyList<RareBranch> All { get; } =
    [
        new("a follower truncates its log", "truncating the log to", "brokers"),
        new("a start cuts a torn write", "Truncating /", "brokers"),
        new("a start replays the journal", "Replayed the commit journal", "brokers"),
        new("a broker dies with gathered records", NodeMachine.GatheredNote, "disks"),
        new("a broker dies while its disk is the limit", CappedDisk.SavingNote, "brokers"),
        new("damaged records are repaired", "(records-repaired)", "rot"),
        new("an operator elects uncleanly", "asks for an unclean election", "disks"),
        new("a transaction is fenced", ": ProducerFenced", "mixed"),
        new("a controller fails over", BrokerCluster.FailoverNote, "mixed"),
        new("a batch waits for an earlier one", "keeps a batch back", "order"),
        new("a replica moves to another directory", "has moved to /", "brokers"),
        new("a second log directory fails", "(directory-failed)", "brokers"),
        new("a journal volume dies", "(journal-failed)", "brokers"),
        new("a journal volume hangs", $"has a slow disk under {NodeDevices.JournalRoot}", "healing"),
        new("a disk hangs inside a write", $"{Hang.Note} pwrite", "brokers"),
        new("a node steps back", "This faulty node gives up leadership", "healing"),
        new("segments are adopted from the store", "adopts what the store has", "disasters"),
        new("a mirror's switch aborts a transaction", MirrorHistory.AbortNote, "mirror"),
        new("a reversed mirror cuts its log", "(mirror-cut)", "mirror"),
        new("a switch moves a group into its log", StandbyOperator.MovedNote, "standby"),
    ];

    public bool IsIn(string line) => line.Contains(Mark, StringComparison.Ordinal);
}
