namespace FedActors.Core.Lifecycle;

/// <summary>The beginning of a run whose wait for <c>run.members-expected</c> has expired or is in vain.</summary>
/// <param name="Sites">The number of sites with which it begins. No other site is owed a turn.</param>
/// <param name="Missing">The sites that it has waited for, as far as their names are known.</param>
internal sealed record ShortStart(int Sites, IReadOnlyList<string> Missing)
{
    /// <summary>Returns the fewest sites with which the run may begin then, or null if it must expire instead.</summary>
    /// <param name="masksMin">The fewest sites that its masks allow; 1 without masks.</param>
    public static int? CountFewest(RunOptions run, int masksMin) =>
        run is { MembersExpected: not null, Sites: [], IsEvaluation: false, IsRegion: false }
            ? Math.Max(Math.Max(run.MembersMin, run.UploadsMin), masksMin) : null;

    /// <summary>Adds the lowered expectation to the operators' changes. Their own number of sites prevails.</summary>
    public Steering AddTo(Steering changes) => changes with { MembersExpected = changes.MembersMin ?? Sites };
}
