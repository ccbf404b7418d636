namespace FedActors.Bench.Harness;

/// <summary>The number of runs of a long measurement. A benchmark that reads it must state the number in its rows.</summary>
internal static class Repeats
{
    private const string Variable = "FEDACTORS_BENCH_REPEATS";

    public static int Choose(BenchReport report, int usual) => Environment.GetEnvironmentVariable(Variable) switch
    {
        null or "" => report.IsQuick ? 1 : usual,
        var text when int.TryParse(text, out int count) && count > 0 => count,
        var text => throw new InvalidOperationException($"{Variable} is \"{text}\"; expected a whole number of at least 1."),
    };
}
