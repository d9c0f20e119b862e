namespace FastLog.Schemas;

/// <summary>A schema is invalid, or a record does not fit its schema.</summary>
/// <param name="message">The cause.</param>
/// <param name="inner">What a library threw, if anything.</param>
public class SchemaException(string message, Exception? inner = null) : FormatException(message, inner);

/// <summary>A schema or a record exceeds one of the <see cref="SchemaLimits"/>.</summary>
/// <param name="message">Which limit.</param>
public sealed class SchemaTooLargeException(string message) : SchemaException(message);
