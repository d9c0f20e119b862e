using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace FastLog.Client.Analyzers;

/// <summary>Warns where a record's key or value looks empty and is stored as null. At run time, empty memory cannot be
/// told from a null array.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class EmptyMemoryAnalyzer : DiagnosticAnalyzer
{
    private static readonly DiagnosticDescriptor Rule = new(
        "FASTLOG001",
        "Empty memory is stored as null",
        "'{0}' is stored as null, which as a value is a tombstone: write null, or Array.Empty<byte>() for no bytes",
        "Usage",
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true);

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => [Rule];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterOperationAction(Check, OperationKind.SimpleAssignment);
    }

    private static void Check(OperationAnalysisContext context)
    {
        var assignment = (ISimpleAssignmentOperation)context.Operation;
        if (assignment.Target is IPropertyReferenceOperation { Property: { Name: "Key" or "Value" } property }
            && property.ContainingType.ToDisplayString() == "FastLog.Client.ProducerRecord")
        {
            foreach (var empty in ResultsOf(assignment.Value).Where(IsEmptyMemory))
            {
                context.ReportDiagnostic(Diagnostic.Create(Rule, empty.Syntax.GetLocation(), empty.Syntax));
            }
        }
    }

    private static IEnumerable<IOperation> ResultsOf(IOperation value) => value switch
    {
        IConversionOperation conversion => ResultsOf(conversion.Operand),
        IConditionalOperation { WhenFalse: { } other } choice => ResultsOf(choice.WhenTrue).Concat(ResultsOf(other)),
        ICoalesceOperation coalesce => ResultsOf(coalesce.WhenNull),
        ISwitchExpressionOperation choice => choice.Arms.SelectMany(arm => ResultsOf(arm.Value)),
        _ => [value],
    };

    private static bool IsEmptyMemory(IOperation value) =>
        value.Type?.ToDisplayString() is "System.ReadOnlyMemory<byte>" or "System.Memory<byte>"
        && value is IDefaultValueOperation or IObjectCreationOperation { Arguments.IsEmpty: true }
            or IPropertyReferenceOperation { Property: { Name: "Empty", ContainingNamespace.Name: "System" } };
}
