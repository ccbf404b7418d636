using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Ledgers;

/// <summary>
/// A thread-safe, durable record of the privacy cost of a site's examples. It is written before each use, so a crash can
/// overcount but never undercount. The ledger is tied to the site, not to the data's content, because adding one row would
/// otherwise reset the budget of all other rows. Each charge keeps its unit, and counts at its cost for a person.
/// </summary>
/// <param name="disk">The file system; null for the local disk.</param>
/// <exception cref="MalformedInputException">The file is damaged. A damaged file is never treated as empty.</exception>
internal sealed class ExampleLedger(string path, IDisk? disk = null)
{
    /// <summary>
    /// The maximum number of distinct privacy configurations (sampled steps or noise trees) in one ledger file. A run adds one
    /// configuration, or a few if task sizes vary.
    /// </summary>
    public const int KindsMax = 10_000;

    public const string FileName = "example-ledger.json";

    /// <summary>Held during each charge, so that a reservation cannot overlap with one.</summary>
    public Lock Gate { get; private init; } = new();

    public LedgerFile Contents { get; private set; } = LedgerFile.Read(path);

    /// <summary>This ledger's own charges, whatever their units.</summary>
    public IReadOnlyList<PrivacyEvent> Spent => [.. Contents.ListTotals().Select(line => line.Event())];

    private ProtectedUnit Declared { get; init; } = ProtectedUnit.Row;

    private string[] Sources { get; init; } = [];

    /// <summary>The same ledger's path in each other data set, including those that are no longer offered.</summary>
    private Func<IEnumerable<string>> ListOthers { get; init; } = () => [];

    /// <summary>Opens a ledger in a data set's state directory.</summary>
    /// <param name="data">Null if the data set is no longer offered.</param>
    /// <param name="gate">Shared by all ledgers of a node, because one can limit another.</param>
    public static ExampleLedger Open(string state, DataOptions? data, Lock gate, string name = FileName) =>
        new(Path.Combine(state, name))
        {
            Gate = gate,
            Declared = data is null ? ProtectedUnit.Row : ProtectedUnit.FindPerson(data),
            Sources = NameSource(data) is { } source ? [PrivateQuery.DigestOf(source)] : [],
            ListOthers = () => DataSetFolder.At(state).ListOthers().Select(other => Path.Combine(other.State, name)),
        };

    /// <summary>Returns whom the budget protects. Removing <c>data.csv.group</c> does not turn people back into rows.</summary>
    public ProtectedUnit FindPerson() => Declared != ProtectedUnit.Row ? Declared
        : ReadRelated().Append(Contents).SelectMany(file => file.People).LastOrDefault(Declared);

    /// <summary>Returns what a person has paid, also under other names of the same source.</summary>
    public GroupEvent[] ListCosts() => ListCosts(Contents);

    /// <summary>Returns why no limit for a person can be kept with further charges of this unit, or null.</summary>
    public string? ValidateUnit(UnitCounts counts)
    {
        ProtectedUnit person = FindPerson();
        if (person != Declared)
        {
            return "the site's budget is for whole people, but it no longer identifies them. It must set data.csv.group again";
        }

        if (counts.CountFor(person) != 1)
        {
            return "training.example-privacy protects single rows, but the site's budget is for people who may have several. "
                + "Use --epsilon, which protects whole people";
        }

        bool isUnknown = ReadRelated().Append(Contents).SelectMany(file => file.Charges)
            .Any(each => each.Counts is { } earlier && earlier.CountFor(person) is null);
        return !isUnknown ? null
            : "the site's earlier charges have no known cost for its present data.csv.group. It must restore that setting";
    }

    /// <summary>
    /// Charges a use of the site's examples to the privacy budget, unless the budget would be exceeded. The examples must not
    /// be used until the charge is recorded.
    /// </summary>
    /// <param name="budget">The site's budget; null for no limit.</param>
    /// <param name="reserved">Returns what the budget must also have room for.</param>
    /// <returns>Null if the charge was recorded; otherwise the reason for the refusal.</returns>
    /// <exception cref="IOException">The ledger file could not be written, so the examples must not be used.</exception>
    public string? Charge(
        IReadOnlyList<PrivacyEvent> uses, UnitCounts counts, ExampleBudget? budget, Func<PrivacyEvent[]>? reserved = null)
    {
        using Lock.Scope turn = Gate.EnterScope();
        if (ValidateCharge(uses, counts, budget, reserved?.Invoke() ?? []) is { } refusal)
        {
            return refusal;
        }

        Save(Contents.Add(uses.Select(LedgerLine.Of), counts));
        return null;
    }

    /// <summary>Returns why <see cref="Charge"/> would refuse, or null.</summary>
    public string? ValidateCharge(IReadOnlyList<PrivacyEvent> uses, UnitCounts counts, ExampleBudget? budget, PrivacyEvent[] held)
    {
        LedgerFile after = Contents.Add(uses.Select(LedgerLine.Of), counts);
        if (after.ListTotals().Length > KindsMax)
        {
            return $"this site's privacy ledger is full: it can record at most {KindsMax} distinct configurations of "
                + "private training";
        }

        if (budget is null)
        {
            return null;
        }

        double total =
            GroupAccountant.ComputeEpsilon([.. ListCosts(after), .. held.Select(use => new GroupEvent(use))], budget.Delta);
        string excess = "it would exceed this site's example-level privacy budget"
            + (held is [] ? "" : ", part of which another run has reserved");
        return ValidateUnit(counts) ?? (total <= budget.EpsilonMax ? null : excess);
    }

    /// <summary>Records that a question which is already paid for may continue on another table.</summary>
    public void Widen(UnitCounts counts)
    {
        using Lock.Scope turn = Gate.EnterScope();
        if (Contents.Charges.Any(each => each.Counts?.Unit == counts.Unit))
        {
            Save(Contents.Add([], counts));
        }
    }

    public static string? NameSource(DataOptions? data) => data switch
    {
        { Source: DataSource.Csv, Csv.File.Length: > 0 } => Path.GetFullPath(data.Csv.PathIn(null)),
        { Source: DataSource.Sql, Sql: { Query: { } query } sql } => $"{sql.Service} {sql.ConnectionFile} {query}",
        { Source: DataSource.Pictures, Pictures.Directory: { Length: > 0 } directory } => Path.GetFullPath(directory),
        _ => null,
    };

    private IEnumerable<LedgerFile> ReadRelated() =>
        ListOthers().Select(LedgerFile.Read).Where(other => other.Sources.Intersect([.. Sources, .. Contents.Sources]).Any());

    private GroupEvent[] ListCosts(LedgerFile own)
    {
        ProtectedUnit person = FindPerson();
        return [.. ReadRelated().Append(own).SelectMany(file => file.Charges).SelectMany(each => each.ConvertTo(person))];
    }

    private void Save(LedgerFile next)
    {
        next = next with
        {
            People = Declared == ProtectedUnit.Row ? next.People : [.. next.People.Except([Declared]), Declared],
            Sources = [.. next.Sources.Union(Sources)],
        };
        next.Write(path, disk);
        Contents = next;
    }
}
