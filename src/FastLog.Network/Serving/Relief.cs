namespace FastLog.Network;

/// <summary>Bytes to give back and a read loop to wake. That is decided inside of a connection's gate, and done outside
/// of it, because waking the waiters of a budget takes their gates.</summary>
internal readonly struct Relief(RequestBytesBudget? budget = null, long bytes = 0, WakeSignal? reader = null)
{
    public void Give()
    {
        budget?.Release(bytes);
        reader?.Set();
    }
}
