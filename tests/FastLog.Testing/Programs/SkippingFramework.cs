using System.Reflection;
using Xunit.Sdk;

namespace FastLog.Testing.Programs;

/// <summary>xunit, but a test that ends with a <see cref="MissingProgramException"/> counts as skipped.</summary>
public sealed class SkippingFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private sealed class Executor(AssemblyName name, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(name, sources, diagnostics)
    {
        protected override void RunTestCases(
            IEnumerable<IXunitTestCase> cases, IMessageSink results, ITestFrameworkExecutionOptions options) =>
            base.RunTestCases(cases, new Sink(results), options);
    }

    private sealed class Sink(IMessageSink results) : LongLivedMarshalByRefObject, IMessageSink
    {
        public bool OnMessage(IMessageSinkMessage message) => results.OnMessage(
            message is ITestFailed failed
            && Array.IndexOf(failed.ExceptionTypes, typeof(MissingProgramException).FullName) is >= 0 and var index
                ? new TestSkipped(failed.Test, failed.Messages[index])
                : message);
    }
}
