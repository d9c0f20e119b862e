using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace FastLog.Client.Analyzers;

/// <summary>Refuses <c>Value = isDeleted ? null : memory</c>. C# gives that choice the type of the memory, so the null
/// is empty memory before the client sees it, and no type of ours can prevent that.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class LostNullAnalyzer : DiagnosticAnalyzer
{
    private static readonly DiagnosticDescriptor Rule = new(
        "FASTLOG002",
        "Null becomes empty memory",
        "C# turns a null in '{0}' into empty memory, which is no tombstone: write '(RecordBytes?){0}'",
        "Usage",
        DiagnosticSeverity.Error,
        isEnabledByDefault: true);

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => [Rule];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterOperationAction(Check, OperationKind.Conversion);
    }

    private static void Check(OperationAnalysisContext context)
    {
        var conversion = (IConversionOperation)context.Operation;
        if (conversion.OperatorMethod?.ReturnType.ToDisplayString() == "FastLog.Client.RecordBytes")
        {
            foreach (var array in ArraysAsMemoryIn(conversion.Operand).Where(MayBeNull))
            {
                context.ReportDiagnostic(Diagnostic.Create(Rule, array.Syntax.GetLocation(), array.Syntax));
            }
        }
    }

    private static IEnumerable<IOperation> ArraysAsMemoryIn(IOperation value) => value switch
    {
        IConversionOperation { IsImplicit: true, OperatorMethod: { } method } conversion
            when method.ContainingType.Name is "ReadOnlyMemory" or "Memory"
                && method.Parameters[0].Type is IArrayTypeSymbol => [conversion.Operand],
        IConversionOperation conversion => ArraysAsMemoryIn(conversion.Operand),
        IConditionalOperation { WhenFalse: { } other } choice =>
            ArraysAsMemoryIn(choice.WhenTrue).Concat(ArraysAsMemoryIn(other)),
        ICoalesceOperation coalesce => ArraysAsMemoryIn(coalesce.WhenNull),
        ISwitchExpressionOperation choice => choice.Arms.SelectMany(arm => ArraysAsMemoryIn(arm.Value)),
        _ => [],
    };

    private static bool MayBeNull(IOperation array) => array.ConstantValue is { HasValue: true, Value: null }
        || array.SemanticModel!.GetTypeInfo(array.Syntax).Nullability.FlowState == NullableFlowState.MaybeNull;
}
