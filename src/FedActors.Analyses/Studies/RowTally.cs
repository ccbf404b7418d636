namespace FedActors.Analyses.Studies;

/// <summary>The sums of a <see cref="ParticipantCount"/> over some sites, to which those of newcomers can be added.</summary>
internal sealed record RowTally(IReadOnlyList<string> Sites, Dictionary<string, long[]> Fields)
{
    /// <summary>Adds up tallies. Newcomers are appended to a study, so an earlier tally's fields by site are shorter.</summary>
    public static long[] Add(IEnumerable<RowTally> tallies, string field, int length) =>
        [.. Enumerable.Range(0, length).Select(at => tallies.Sum(tally => tally.Fields[field].ElementAtOrDefault(at)))];
}
