namespace FedActors.Sites.Admission;

/// <summary>The rows that a run of analyses uses at this site, and the run's entry in the study history.</summary>
internal sealed record SiteStudy(StudyTable Table, AnsweredStudy Entry)
{
    /// <summary>The canonical text of the run's filter; null for all rows.</summary>
    public string? Filter { get; init; }

    /// <summary>The site takes part with one in this many rows or people, because its node lacks the memory for more.</summary>
    public int Stride { get; init; } = 1;

    /// <summary>Explains a stride above 1 to the steward. It must not leave the site.</summary>
    public string? Shortage { get; init; }

    /// <summary>Restricts the study to the complete rows with these fingerprints.</summary>
    public SiteStudy Only(ulong[] fingerprints) => fingerprints.Length == Table.Rows ? this
        : this with
        {
            Table = Table.Only(fingerprints.ToHashSet()), Entry = Entry with { Rows = RowHistory.Digest(fingerprints) },
        };
}
