namespace FedActors.Analyses.Fitters.Contests.States;

/// <summary>The keys of earlier states, which a newcomer continues or a run that ends early delivers.</summary>
/// <param name="Linear">The linear candidates in their last round.</param>
/// <param name="Race">The candidates with trees, once they have been compared or while the linear ones are fitted again.</param>
/// <param name="Best">The best model at the time when a newcomer last reopened the contest.</param>
internal readonly record struct ContestMemory(string? Linear, string? Race, string? Best);

/// <summary>The sites that have been counted, whether or not they are present, and their training rows.</summary>
/// <param name="Classes">The rows of each class; empty for a numeric label.</param>
internal sealed record SiteRoll(string[] Sites, long Rows, long[] Classes)
{
    // A class counts as absent if its share of the rows has fallen to this part of what it is at all sites.
    private const double ShareMin = 0.25;

    /// <summary>The rows of each class in the cohort that was last counted.</summary>
    public long[] Present { get; init; } = Classes;

    [JsonIgnore]
    public bool LacksClass => CompareShares().Any(ratio => ratio < ShareMin);

    /// <summary>Returns each class's share in the cohort over its share at all sites.</summary>
    public double[] CompareShares() =>
        [.. Classes.Zip(Present, (all, present) => all == 0 ? 1 : (present + 0.01) / (Present.Sum() + 0.01) * Rows / all)];
}

/// <summary>The sites behind the sums that the linear fits hold.</summary>
/// <param name="Present">Those that have evaluated the fits' best points; empty before the first round.</param>
/// <param name="Products">The key of their cross products.</param>
/// <param name="ValidationRows">Their rows in all folds.</param>
/// <param name="Taught">The classes of which the fits have seen rows.</param>
internal sealed record LinearCohort(
    IReadOnlyList<Attendee> Present, string Products, long ValidationRows, Absence[] Absences, int[] Taught);

/// <summary>Sites that have left a linear fit together.</summary>
/// <param name="Sites">Those that have not returned.</param>
/// <param name="Count">How many have left.</param>
/// <param name="Products">The key of the cross products of all that have left.</param>
/// <param name="Since">The contest's step at which they left.</param>
internal sealed record Absence(string[] Sites, int Count, string Products, int Since)
{
    [JsonIgnore]
    public double Share => (double)Sites.Length / Count;
}
