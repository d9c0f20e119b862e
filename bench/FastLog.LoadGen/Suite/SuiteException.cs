namespace FastLog.LoadGen.Suite;

/// <summary>The suite, or one scenario of it, cannot go on; the message is for the person who started it.</summary>
internal sealed class SuiteException(string message, Exception? cause = null) : Exception(message, cause);
