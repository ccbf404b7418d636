namespace FedActors.Node.Admission;

/// <summary>The rows that a run of analyses uses at this site, and how the site will remember them.</summary>
internal sealed record SiteStudy(StudyTable Table, AnsweredStudy Entry)
{
    /// <summary>Holds back all complete rows but these.</summary>
    public SiteStudy Only(ulong[] fingerprints) => fingerprints.Length == Table.Rows ? this
        : new(Table.Only(fingerprints.ToHashSet()), Entry with { Rows = RowHistory.Digest(fingerprints) });
}
