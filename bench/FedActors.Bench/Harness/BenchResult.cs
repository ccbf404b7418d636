using System.Text.Json;

namespace FedActors.Bench.Harness;

/// <summary>What <c>--json</c> prints and <c>--record</c> stores.</summary>
/// <param name="Broken">The benchmarks of which a part has failed.</param>
internal sealed record BenchResult(Machine Machine, bool Quick, IReadOnlyList<BenchRow> Rows, IReadOnlyList<string> Broken)
{
    public int Marks => Rows.Count(row => row.Reached is not null);

    public int Missed => Rows.Count(row => row.Reached == false);

    public int Skipped => Rows.Count(row => row.Skipped);

    private bool HasSkippedAllMarks => Marks == 0 && Skipped > 0;

    public bool PassesGate() => Broken.Count == 0 && Missed == 0 && !HasSkippedAllMarks;

    public BenchResult SelectBenchmark(string name) => this with
    {
        Rows = [.. Rows.Where(row => row.Benchmark == name)],
        Broken = [.. Broken.Where(each => each == name)],
    };

    public string ToJson() => JsonSerializer.Serialize(this, BenchJson.Pretty);

    /// <summary>Counts the marks, and lists everything that did not pass.</summary>
    public string Summarise() => string.Join('\n',
    [
        $"{Marks - Missed} of {Marks} marks reached",
        .. Rows.Where(row => row.Reached == false).Select(row => $"missed: {row.Benchmark}, {row.What}"),
        .. Rows.Where(row => row.Skipped).Select(row => $"skipped: {row.Benchmark}, {row.What} ({row.Note})"),
        .. Broken.Select(name => $"failed: {name}"),
    ]);
}
