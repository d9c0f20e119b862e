using FastLog.Schemas;

namespace FastLog.Server.Commands.Schemas;

/// <summary>A line of <c>fastlog schema list</c>.</summary>
internal sealed record ListedSchema(string Subject, int Version, int Id, string Type);

/// <summary>One schema with its text. A schema that was found by its id has no subject and no version.</summary>
internal sealed record ShownSchema(
    string? Subject, int? Version, int Id, string Type, IReadOnlyList<SchemaReference> References, string Schema);

/// <summary>Where a schema was registered.</summary>
internal sealed record SchemaVersion(string Subject, int Version, int Id);

/// <summary>What was deleted of a subject.</summary>
internal sealed record DeletedVersions(string Subject, IReadOnlyList<int> Versions, bool IsPermanent);

/// <summary>The compatibility level of a subject, or without a subject that of the registry.</summary>
internal sealed record SubjectLevel(string? Subject, string Level);
