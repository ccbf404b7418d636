namespace FedActors.Analyses.Primitive;

/// <summary>A change in the sites that answer a study's queries, or in their shares of the work.</summary>
/// <param name="Newcomers">The sites of <paramref name="After"/> that have been in no sum of this fit.</param>
/// <param name="Absent">The sites that have been in a sum of this fit, and are not in <paramref name="After"/>.</param>
internal sealed record CohortChange(
    IReadOnlyList<Attendee> Before, IReadOnlyList<Attendee> After, IReadOnlyList<string> Newcomers, IReadOnlyList<string> Absent)
{
    /// <summary>
    /// The study's columns before a newcomer appended classes or categories to them; null if they are unchanged.
    /// </summary>
    public IReadOnlyList<StudyColumn>? EarlierColumns { get; init; }
}

/// <summary>A fit that continues when its sites change. Any other computation begins again.</summary>
internal interface IFollowsAttendance<TState>
{
    /// <summary>
    /// Returns the state from which the new cohort continues, or null to begin again. It is called on a new instance, as after a
    /// failover. The state's pending query has no sum, and any site may have lost what earlier queries told it.
    /// </summary>
    TState? Regroup(TState state, CohortChange change);

    /// <summary>Whether the model is fitted, and the remaining queries only score it.</summary>
    bool IsScoring(TState state);
}
