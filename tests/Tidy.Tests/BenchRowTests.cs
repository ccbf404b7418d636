using System.Text.Json;
using FedActors.Bench.Harness;

namespace Tidy.Tests;

/// <summary>Tests how a benchmark reports a value that could not be measured.</summary>
public sealed class BenchRowTests
{
    [Theory]
    [InlineData(null)]
    [InlineData(double.NaN)]
    public void What_never_reaches_its_mark_is_missed_for_people_and_programs(double? value)
    {
        var rows = new List<BenchRow>();
        new BenchReport("learning", isQuick: true, rows.Add).Ours("rounds to the same", value, "rounds", atMost: 59);
        BenchRow row = JsonSerializer.Deserialize<BenchRow>(JsonSerializer.Serialize(rows[0], BenchJson.Lines), BenchJson.Lines)!;
        Assert.Null(row.Value);
        Assert.False(row.Reached);
        Assert.Contains("MISSED", row.Text, StringComparison.Ordinal);
    }
}
