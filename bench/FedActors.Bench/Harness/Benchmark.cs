namespace FedActors.Bench.Harness;

/// <param name="Name">The benchmark's name on the command line.</param>
/// <param name="Description">A one-line description of the measurement.</param>
/// <param name="Parts">
/// The parts. Each runs in a separate process, so that they do not share a heap, compiled code or peak memory.
/// </param>
internal sealed record Benchmark(string Name, string Description, params Action<BenchReport>[] Parts)
{
    /// <summary>The environment variable that names a built clone whose programs a benchmark also measures.</summary>
    public const string BaselineVariable = "FEDACTORS_BASELINE";

    /// <summary>Whether --beside sets <see cref="BaselineVariable"/>, so that the other clone may lack the benchmark.</summary>
    public bool StartsOtherClone { get; init; }

    /// <summary>The number of leading parts that --quick runs. A quick benchmark should end within a minute on two cores.</summary>
    public int QuickParts { get; init; } = Parts.Length;
}
