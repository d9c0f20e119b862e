using Mono.Cecil;

namespace FastLog.Architecture.Tests.Compiled;

/// <summary>Code of the outermost type <c>User</c> refers to a type or member of FastLog.</summary>
/// <param name="File">Null for generated code.</param>
internal sealed record Use(SourceFile? File, TypeDefinition User, IMemberDefinition Target)
{
    public TypeDefinition TargetType => Outermost(Target);

    public static TypeDefinition Outermost(IMemberDefinition member) =>
        member.DeclaringType is { } outer ? Outermost(outer) : (TypeDefinition)member;
}
