using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Account;

/// <summary>One data set's part of a <see cref="SiteAccount"/>.</summary>
internal sealed record DataSetAccount(
    string Name, DataSetRules Rules, PrivateLedger Ledger, LedgerFile Contents, ProtectedUnit Person)
{
    // Omitting a person replaces the site's clipped update by another, which moves a sum by up to two clip norms.
    private const int SiteFactor = 2;

    public bool IsOffered { get; private init; }

    public SpentPrivacy SiteLevel { get; private init; }

    public IReadOnlyList<Disclosure> Disclosures { get; private init; } = [];

    /// <inheritdoc cref="StudyHistory.ListRevealingRuns"/>
    public IReadOnlyList<string> RevealingRuns { get; private init; } = [];

    /// <inheritdoc cref="LearntRows.LostRun"/>
    public string? LostRun { get; private init; }

    public SitePolicy Policy => Rules.Policy ?? new();

    public bool HasDisclosed => Disclosures.Count > 0 || ListCharges(Person).Any();

    public static DataSetAccount Read(NodeOptions node, string name, IReadOnlyList<Disclosure> disclosures)
    {
        var folder = new DataSetFolder(node.State, name.ToLowerInvariant());
        LedgerCheck.RequireComplete(folder.State, disclosures);
        NodeOptions? own = node.WithDataSet(name);
        (DataSetRules rules, DataOptions? data) = (own?.Rules ?? new(), own?.Federation.Data);
        var charges = ExampleLedger.Open(folder.State, data, new Lock());
        return new(name, rules, new PrivateLedger(folder.State, charges, rules, data), charges.Contents, charges.FindPerson())
        {
            IsOffered = own is not null, SiteLevel = FileSiteMemory.ReadSpent(folder.State),
            Disclosures = [.. disclosures.Where(each => each.DataSet == folder.Name)],
            LostRun = LearntRows.Read(folder.State, LearntRows.UnknownRuns)?.LostRun,
            RevealingRuns = [.. StudyHistory.ListRevealingRuns(folder.State)],
        };
    }

    public IEnumerable<PersonCharge> ListCharges(ProtectedUnit person)
    {
        IEnumerable<PersonCharge> charges =
            from same in Contents.Charges
            from line in same.Lines
            select new PersonCharge(Name, line, same.Counts?.CountFor(person)) { Unit = same.Counts?.Unit };
        return SiteLevel.InverseSquares == 0 ? charges
            : charges.Append(new(Name, new(1 / Math.Sqrt(SiteLevel.InverseSquares), 1, 1), SiteFactor) { IsOfSite = true });
    }
}

/// <param name="Factor">By how many clip norms one person can move a sum; null if the records do not show it.</param>
internal sealed record PersonCharge(string DataSet, LedgerLine Line, int? Factor)
{
    /// <summary>Null for site-level noise, and for the charges of earlier releases.</summary>
    public ProtectedUnit? Unit { get; init; }

    public bool IsOfSite { get; init; }
}
