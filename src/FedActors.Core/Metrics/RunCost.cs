namespace FedActors.Core.Metrics;

/// <summary>What a run is expected to cost a site. The figures are usually right within a factor of two.</summary>
/// <param name="UploadBytes">What each site sends in the whole run.</param>
/// <param name="MemoryBytes">The peak memory of the process of a node with <paramref name="Rows"/> rows.</param>
internal sealed record RunCost(long UploadBytes, long MemoryBytes, long Rows)
{
    /// <summary>Writes a size with two significant digits, because an estimate has no more.</summary>
    public static string Round(long bytes)
    {
        double unit = Math.Pow(10, Math.Floor(Math.Log10(Math.Max(10, bytes))) - 1), rounded = Math.Round(bytes / unit) * unit;
        return rounded < 1e9 ? $"{Math.Max(0.1, rounded / 1e6):0.#} MB" : $"{rounded / 1e9:0.#} GB";
    }

    /// <summary>Returns the cost of several such fits, one after another.</summary>
    public RunCost Repeat(int fits) => this with { UploadBytes = fits * UploadBytes };

    /// <param name="node">Which node has <see cref="Rows"/>, such as "the largest node".</param>
    public string Describe(string node) => $"each site will send about {Round(UploadBytes)}, and {node}, with {Rows:#,0} rows, "
        + $"needs about {Round(MemoryBytes)} of memory";

    /// <summary>A run knows only the sum of the sites' rows.</summary>
    public override string ToString() => Describe("an average node");
}
