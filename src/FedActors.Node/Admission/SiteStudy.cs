namespace FedActors.Node.Admission;

/// <summary>The rows that a run of analyses uses at this site, and the run's entry in the study history.</summary>
internal sealed record SiteStudy(StudyTable Table, AnsweredStudy Entry)
{
    /// <summary>Restricts the study to the complete rows with these fingerprints.</summary>
    public SiteStudy Only(ulong[] fingerprints) => fingerprints.Length == Table.Rows ? this
        : new(Table.Only(fingerprints.ToHashSet()), Entry with { Rows = RowHistory.Digest(fingerprints) });
}
