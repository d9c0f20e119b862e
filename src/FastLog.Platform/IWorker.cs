namespace FastLog.Platform;

/// <summary>Does work in turns, one at a time and apart from the pool. Any thread may call it.</summary>
public interface IWorker
{
    /// <summary>For how long a turn has been held back. A simulated turn takes no time, so this counts.</summary>
    long HeldMs => 0;

    /// <summary>Has a turn begin soon, after the one that runs.</summary>
    void Wake();

    /// <summary>Begins no further turn, and waits for the one that runs unless that is the caller.</summary>
    void Close();
}
