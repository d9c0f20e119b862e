namespace FastLog.Load.Commands;

/// <summary>Options that are right each by itself do not go together; says which and why in one line.</summary>
internal sealed class UsageException(string message) : Exception(message);
