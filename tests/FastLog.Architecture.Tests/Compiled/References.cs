using Mono.Cecil;

namespace FastLog.Architecture.Tests.Compiled;

/// <summary>The types and members that a piece of compiled code refers to.</summary>
internal static class References
{
    /// <summary>Those of the declaration and the fields, without methods and nested types.</summary>
    public static IEnumerable<MemberReference> Of(TypeDefinition type) => Expand(
    [
        type.BaseType,
        .. type.Interfaces.Select(implemented => implemented.InterfaceType),
        .. type.Fields.Select(field => field.FieldType),
        .. Constraints(type),
        .. Attributes(type),
        .. type.Properties.SelectMany(Attributes),
    ]);

    public static IEnumerable<MemberReference> Of(MethodDefinition method) => Expand(
    [
        method.ReturnType,
        .. method.Parameters.Select(parameter => parameter.ParameterType),
        .. method.Overrides,
        .. Constraints(method),
        .. Attributes(method),
        .. method.Body?.Variables.Select(variable => variable.VariableType) ?? [],
        .. method.Body?.ExceptionHandlers.Select(handler => handler.CatchType) ?? [],
        .. method.Body?.Instructions.Select(instruction => instruction.Operand).OfType<MemberReference>() ?? [],
    ]);

    private static IEnumerable<MemberReference> Constraints(IGenericParameterProvider generic) =>
        generic.GenericParameters.SelectMany(parameter => parameter.Constraints).Select(one => one.ConstraintType);

    private static IEnumerable<MemberReference> Attributes(ICustomAttributeProvider marked) =>
        marked.CustomAttributes.Select(attribute => attribute.Constructor);

    private static IEnumerable<MemberReference> Expand(IEnumerable<MemberReference?> references) =>
        references.Distinct().SelectMany(reference => reference switch
        {
            null or GenericParameter or FunctionPointerType => [],
            GenericInstanceType generic => Expand([generic.ElementType, .. generic.GenericArguments]),
            GenericInstanceMethod generic => Expand([generic.ElementMethod, .. generic.GenericArguments]),
            TypeSpecification composed => Expand([composed.ElementType]),
            _ => Expand([reference.DeclaringType]).Append(reference),
        });
}
