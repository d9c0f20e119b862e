using FastLog.Iceberg.Status;
using FastLog.Server.Commands.Health;

namespace FastLog.Server.Tests.Commands.Tables;

public sealed class TableChecksTests
{
    [Fact]
    public void An_error_hides_neither_a_gap_nor_the_retention_warning()
    {
        var report = new TableReport { Definition = new("orders", "orders"), Problems = ["Down.", "gap", "retention"] };

        Assert.EndsWith("; Down; gap; retention", TableChecks.Of(new(report)).Reason);
    }
}
