namespace FastLog.LoadGen.Results;

/// <summary>Which parts of the machine were at their limit.</summary>
[Flags]
internal enum Saturated
{
    Neither = 0,
    Disk = 1,
    Cores = 2,
}
