using System.Text.Json.Serialization.Metadata;
using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Ledgers;

/// <summary>
/// The contents of an <see cref="ExampleLedger"/>. They are stored twice: with their units, and as the totals that earlier
/// releases read and write. Whatever either file holds is spent.
/// </summary>
/// <param name="People">The groups that the site has taken for people when it paid, the latest last.</param>
/// <param name="Sources">Digests of the files and queries whose rows have paid.</param>
internal sealed record LedgerFile(UnitCharges[] Charges, ProtectedUnit[] People, string[] Sources)
{
    /// <summary>Returns an empty ledger if both files are missing.</summary>
    /// <exception cref="MalformedInputException">A file is damaged.</exception>
    public static LedgerFile Read(string path)
    {
        // The order is the reverse of Write's, so a concurrent charge never appears without its unit.
        LedgerLine[] totals = Parse(path, LedgerJson.Default.LedgerLineArray, AreValid) ?? [];
        if (File.Exists(LocateMark(path)) && !File.Exists(LocateUnits(path)))
        {
            throw ReportDamage(LocateUnits(path), "it is missing");
        }

        LedgerFile file = Parse(LocateUnits(path), LedgerJson.Default.LedgerFile, IsValid) ?? new([], [], []);
        Dictionary<LedgerLine, long> known = file.ListTotals().ToDictionary(line => line.ToKind(), line => line.Steps);
        LedgerLine[] earlier = [.. LedgerLine.Merge(totals)
            .Select(line => line with { Steps = line.Steps - known.GetValueOrDefault(line.ToKind()) })
            .Where(line => line.Steps > 0)];
        return earlier is [] ? file : file.Add(earlier, counts: null);
    }

    public static MalformedInputException ReportDamage(string path, string problem) => new(
        path, $"the file is not a valid privacy ledger ({problem}). Restore it from a backup; until then, what was spent is "
            + "unknown.");

    public LedgerLine[] ListTotals() => LedgerLine.Merge(Charges.SelectMany(each => each.Lines));

    public LedgerFile Add(IEnumerable<LedgerLine> lines, UnitCounts? counts)
    {
        UnitCharges? same = Array.Find(Charges, each => each.Counts?.Unit == counts?.Unit);
        var sum = new UnitCharges(LedgerLine.Merge([.. same?.Lines ?? [], .. lines]), same?.Counts?.Widen(counts!) ?? counts);
        return this with { Charges = [.. Charges.Where(each => each != same), sum] };
    }

    public void Write(string path, IDisk? disk)
    {
        DurableFile.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!, disk);
        DurableFile.Replace(
            LocateUnits(path), file => JsonSerializer.Serialize(file, this, LedgerJson.Default.LedgerFile), disk: disk);
        if (!File.Exists(LocateMark(path)))
        {
            DurableFile.Replace(LocateMark(path), "", disk);
        }

        DurableFile.Replace(
            path, file => JsonSerializer.Serialize(file, ListTotals(), LedgerJson.Default.LedgerLineArray), disk: disk);
    }

    private static string LocateUnits(string path) => Path.ChangeExtension(path, ".units.json");

    /// <summary>This empty file tells lost units from an earlier release's totals, which cost a person less.</summary>
    private static string LocateMark(string path) => Path.ChangeExtension(path, ".units.mark");

    // No release writes a file before its first charge, so one without charges has been emptied.
    private static bool AreValid(LedgerLine[] lines) =>
        lines.All(line => line?.Event() is not null) && LedgerLine.Merge(lines) is not [];

    private static bool IsValid(LedgerFile file) => file.Charges is not [] && file.People.All(person => person is not null)
        && file.Charges.All(each =>
            each is not null && AreValid(each.Lines) && each.Counts?.PerPerson.Values.Any(n => n < 1) != true);

    private static T? Parse<T>(string path, JsonTypeInfo<T> type, Func<T, bool> isValid)
        where T : class
    {
        if (!File.Exists(path))
        {
            return null;
        }

        try
        {
            return JsonSerializer.Deserialize(DurableFile.ReadAllBytes(path), type) is { } read && isValid(read) ? read
                : throw ReportDamage(path, "charges are missing");
        }
        catch (Exception error) when (error is JsonException or ArgumentException or OverflowException)
        {
            throw ReportDamage(path, error.Message);
        }
    }
}

/// <summary>All charges of one unit.</summary>
/// <param name="Counts">Null for the charges of earlier releases, which recorded no unit.</param>
internal sealed record UnitCharges(LedgerLine[] Lines, UnitCounts? Counts = null)
{
    /// <summary>Returns the cost for a person. Charges that cannot be converted keep their own.</summary>
    public IEnumerable<GroupEvent> ConvertTo(ProtectedUnit person) =>
        Lines.Select(line => new GroupEvent(line.Event(), Counts?.CountFor(person) ?? 1));
}

/// <summary>One entry of an <see cref="ExampleLedger"/> file: the number of steps or noise trees of one kind.</summary>
/// <param name="SamplingRate">
/// The probability that a step included a given example; 1 for noise trees, which do not sample.
/// </param>
/// <param name="Tree">The shape of each noise tree; null for sampled steps.</param>
internal sealed record LedgerLine(double NoiseMultiplier, double SamplingRate, long Steps, LedgerTree? Tree = null)
{
    public PrivacyEvent Event() => Tree is null
        ? new PrivacyEvent.SampledGaussian(NoiseMultiplier, SamplingRate, Steps)
        : new PrivacyEvent.Tree(NoiseMultiplier, Tree.Leaves, checked((int)(Steps - 1)), Tree.Participations, Tree.Separation);

    /// <summary>Returns what is equal for lines that can be added up.</summary>
    public LedgerLine ToKind() => this with { Steps = 1 };

    /// <summary>Adds up the lines of each kind. Sampled steps come before noise trees, each in ascending order.</summary>
    /// <exception cref="OverflowException">A sum is too large for the accountant.</exception>
    public static LedgerLine[] Merge(IEnumerable<LedgerLine> lines) =>
    [
        .. from line in lines
           group line.Steps by line.ToKind() into same
           let kind = same.Key
           orderby kind.Tree is not null, kind.NoiseMultiplier, kind.SamplingRate, kind.Tree?.Leaves, kind.Tree?.Participations,
               kind.Tree?.Separation
           select kind with { Steps = kind.Tree is null ? same.Sum() : checked((int)same.Sum()) },
    ];

    public static LedgerLine Of(PrivacyEvent use) => use switch
    {
        PrivacyEvent.Tree tree => new LedgerLine(
            tree.NoiseMultiplier, 1, tree.Restarts + 1L, new LedgerTree(tree.Steps, tree.Participations, tree.Separation)),
        PrivacyEvent.SampledGaussian steps => new LedgerLine(steps.NoiseMultiplier, steps.SamplingRate, steps.Count),
        _ => throw new ArgumentException($"{use} is not an example-level privacy event.", nameof(use)),
    };
}

/// <summary>The shape of a noise tree in an <see cref="ExampleLedger"/> file.</summary>
internal sealed record LedgerTree(long Leaves, int Participations, long Separation);

/// <summary>Source-generated JSON for <see cref="ExampleLedger"/>. Missing and unknown fields are rejected.</summary>
[JsonSourceGenerationOptions(
    WriteIndented = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(LedgerFile))]
internal sealed partial class LedgerJson : JsonSerializerContext;
