namespace FastLog.Tiering.Stores;

/// <summary>The store works, but one object is archived, forbidden or too short. Waiting does not help.</summary>
/// <param name="message">Which object, and why.</param>
public sealed class UnreadableObjectException(string message) : IOException(message);
