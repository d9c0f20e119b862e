namespace FastLog.TestRunner;

/// <summary>The command line asks for something that cannot be run. The message says why.</summary>
internal sealed class UsageException(string message) : Exception(message);
