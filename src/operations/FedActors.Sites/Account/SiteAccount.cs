using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Account;

/// <summary>
/// What a site has disclosed about one person, by all mechanisms and from all data sets. It follows from the site's records, and
/// reads no table. Decision 62 has the argument.
/// </summary>
internal sealed record SiteAccount(IReadOnlyList<DataSetAccount> DataSets, IReadOnlyList<Disclosure> Disclosures)
{
    /// <inheritdoc cref="Approvals.ListChanges"/>
    public IReadOnlyList<Approval> Changes { get; init; } = [];

    /// <summary>The strictest delta of any budget.</summary>
    public double Delta => DataSets.Min(set => set.Rules.ExampleBudget?.Delta) ?? PersonPrivacy.DeltaDefault;

    public IReadOnlyList<Disclosure> Exact => [.. Disclosures.Where(each => each.Noise == ReleaseNoise.None)];

    /// <summary>Every charge, for a person who is in all data sets.</summary>
    public IReadOnlyList<PersonCharge> Charges => field ??= [.. DataSets.SelectMany(set => set.ListCharges(FindPerson(set)))];

    /// <summary>The bound for all that was sent with noise; null if the records do not show it.</summary>
    public double? NoisyEpsilon => DataSets.Any(LacksSiteCharge) ? null : Compose(Charges);

    public PersonBound Bound => this switch
    {
        { Exact.Count: > 0 } => PersonBound.Unbounded,
        { NoisyEpsilon: null } => PersonBound.Unknown,
        _ => PersonBound.Bounded,
    };

    /// <exception cref="MalformedInputException">A ledger is damaged.</exception>
    public static SiteAccount Read(NodeOptions node)
    {
        Disclosure[] disclosures = DisclosureLedger.ReadAll(node.State);
        IEnumerable<string> names = node.DataSets.Select(set => set.Name).Prepend(DataSetRules.DefaultName)
            .Concat(DataSetFolder.ListAll(node.State).Select(folder => folder.Name))
            .Concat(disclosures.Select(each => each.DataSet))
            .Distinct(StringComparer.OrdinalIgnoreCase);
        IEnumerable<DataSetAccount> sets = names.Select(name => DataSetAccount.Read(node, name, disclosures));
        return new([.. sets.Where(set => set.IsOffered || set.HasDisclosed).OrderBy(set => !set.IsOffered)], disclosures)
        {
            Changes = new Approvals(node.State).ListChanges(),
        };
    }

    /// <summary>A data set that names no people takes the column of another, if its own table had that column.</summary>
    public ProtectedUnit FindPerson(DataSetAccount set)
    {
        bool IsCounted(ProtectedUnit person) =>
            person != ProtectedUnit.Row && set.Contents.Charges.Any(each => each.Counts?.CountFor(person) is not null);
        bool isNamed = set.IsOffered && set.Person != ProtectedUnit.Row;
        return isNamed ? set.Person : DataSets.Select(other => other.Person).FirstOrDefault(IsCounted, set.Person);
    }

    /// <summary>Returns a data set's bound for each column that used to identify its people.</summary>
    public IEnumerable<(ProtectedUnit Person, double? Epsilon)> ListFormerPeople(DataSetAccount set) =>
        set.Contents.People.Except([FindPerson(set)]).Select(person => (person, Compose([.. set.ListCharges(person)])));

    /// <summary>Returns the cost of charges for one person, or null if that of any is unknown.</summary>
    public double? Compose(IReadOnlyList<PersonCharge> charges) => charges.Any(charge => charge.Factor is null) ? null
        : GroupAccountant.ComputeEpsilon(
            charges.Select(charge => new GroupEvent(charge.Line.Event(), charge.Factor!.Value)), Delta);

    private static bool LacksSiteCharge(DataSetAccount set) =>
        set.SiteLevel.InverseSquares == 0 && set.Disclosures.Any(each => each.Noise == ReleaseNoise.Site);
}

internal enum PersonBound
{
    Bounded,

    /// <summary>Everything had noise, but the records do not show what it has cost a person.</summary>
    Unknown,

    /// <summary>Something was sent without noise.</summary>
    Unbounded,
}
