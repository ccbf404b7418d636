namespace FedActors.Core.Selection;

/// <summary>
/// A user's selection. It only narrows and orders the available sites, so the limits on a cohort apply to its answer as they
/// would if the other sites were absent.
/// </summary>
/// <param name="Name">The value of <c>selection.name</c>.</param>
internal sealed record OwnSelection(string Name)
{
    /// <summary>The prefix that tells a user's selection or rule from a mistyped built-in one.</summary>
    public const string Prefix = "own-";

    /// <summary>How long a run waits before it asks again, if the answer had too few sites.</summary>
    public static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    /// <summary>Returns distinct candidates, the preferred ones first.</summary>
    public delegate int[] Chooser(int[] candidates, CohortDraw draw, Func<ClientId, string> nameOf);

    /// <summary>Null in a process that only reads the run.</summary>
    public Chooser? Choose { get; init; }

    public Func<ClientId, string> NameOf { get; init; } = site => $"site {site.Value}";

    /// <summary>Whether the run's protections allow the records to have each site's loss.</summary>
    public bool SeesLosses { get; init; }
}

/// <summary>Takes the first of the sites that an <see cref="OwnSelection"/> has ordered.</summary>
internal sealed class FirstSampler : ICohortSampler
{
    public int[] Sample(ReadOnlySpan<int> available, int slots, CohortDraw draw) => available[..slots].ToArray();
}
