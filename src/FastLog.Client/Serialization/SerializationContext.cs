namespace FastLog.Client.Serialization;

/// <summary>What a serializer or a deserializer knows of the record at hand.</summary>
/// <param name="Topic">The record's topic.</param>
/// <param name="IsKey">True for the record's key, false for its value.</param>
/// <param name="Headers">The record's headers.</param>
public readonly record struct SerializationContext(string Topic, bool IsKey, RecordHeaders Headers);
