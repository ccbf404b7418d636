namespace FedActors.Bench.Harness;

/// <param name="benchmark">The benchmark's name.</param>
/// <param name="isQuick">Whether the benchmark should use smaller sizes and fewer repetitions.</param>
/// <param name="add">Receives each row as soon as it is known.</param>
internal sealed class BenchReport(string benchmark, bool isQuick, Action<BenchRow> add)
{
    /// <summary>Whether the benchmark should use smaller sizes and fewer repetitions.</summary>
    public bool IsQuick => isQuick;

    /// <summary>
    /// Reports a FedActors measurement with an optional target. A null value means that the measurement failed, and misses any
    /// target.
    /// </summary>
    public void Ours(string what, double? value, string unit, double? atLeast = null, double? atMost = null, string? note = null) =>
        Add(BenchRole.Ours, what, value, unit, note, atLeast, atMost);

    public void Limit(string what, double value, string unit, string? note = null) => Add(BenchRole.Limit, what, value, unit, note);

    /// <summary>
    /// Reports a measurement of an alternative implementation. If that is not installed, the value is null and the note gives
    /// the reason.
    /// </summary>
    public void Peer(string what, double? value, string unit, string? note = null) => Add(BenchRole.Peer, what, value, unit, note);

    /// <summary>Reports that a measurement of FedActors lacks a data set or tool. It counts as no mark.</summary>
    public void Skip(string what, string reason) =>
        add(new BenchRow { Benchmark = benchmark, Role = BenchRole.Ours, What = what, Unit = "", Note = reason, Skipped = true });

    /// <summary>Prints the step that starts now on standard error, which keeps the rows on standard output clean.</summary>
    public void Progress(string step) => Console.Error.WriteLine($"{benchmark}: {step} ...");

    private void Add(
        BenchRole role, string what, double? value, string unit, string? note, double? atLeast = null, double? atMost = null) => add(new BenchRow
        {
            Benchmark = benchmark,
            Role = role,
            What = what,
            // JSON cannot represent NaN or infinity.
            Value = value is { } number && double.IsFinite(number) ? number : null,
            Unit = unit,
            AtLeast = atLeast,
            AtMost = atMost,
            Note = note,
            Skipped = role == BenchRole.Peer && value is null,
        });
}
