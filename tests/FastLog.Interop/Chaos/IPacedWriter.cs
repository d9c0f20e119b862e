namespace FastLog.Interop.Chaos;

/// <summary>A writer whose pace can change.</summary>
internal interface IPacedWriter : IWriter
{
    /// <summary>From now on writes so many times slower than usual.</summary>
    void SetSlowdown(int slowdown);
}
