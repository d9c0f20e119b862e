namespace FastLog.Client.Serialization;

/// <summary>A serializer together with the deserializer that reads what it writes.</summary>
/// <typeparam name="T">What it takes and gives.</typeparam>
public interface ISerde<T> : ISerializer<T>, IDeserializer<T>;
