namespace FedActors.Sites.Ledgers;

/// <summary>
/// A thread-safe, durable record of the privacy cost of a site's examples. It is written before each use, so a crash can
/// overcount but never undercount. The ledger is tied to the site, not to the data's content, because adding one row would
/// otherwise reset the budget of all other rows.
/// </summary>
internal sealed class ExampleLedger
{
    /// <summary>
    /// The maximum number of distinct privacy configurations (sampled steps or noise trees) in one ledger file. A run adds one
    /// configuration, or a few if task sizes vary.
    /// </summary>
    public const int KindsMax = 10_000;

    private readonly string _path;
    private readonly IDisk? _disk;
    private Dictionary<PrivacyEvent, long> _steps = [];

    /// <summary>Opens the ledger. A missing file means that nothing has been spent.</summary>
    /// <param name="disk">The file system; null for the local disk.</param>
    /// <exception cref="MalformedInputException">The file is damaged. A damaged file is never treated as empty.</exception>
    public ExampleLedger(string path, IDisk? disk = null)
    {
        (_path, _disk) = (path, disk);
        if (!File.Exists(path))
        {
            return;
        }

        try
        {
            byte[] json = DurableFile.ReadAllBytes(path);
            foreach (LedgerLine line in JsonSerializer.Deserialize(json, LedgerJson.Default.LedgerLineArray) ?? [])
            {
                Add(_steps, line.Event());
            }
        }
        catch (Exception error) when (error is JsonException or ArgumentException or OverflowException)
        {
            throw new MalformedInputException(
                path, $"the file is not a valid privacy ledger ({error.Message}). Restore it from a backup; deleting it erases "
                    + "the record of the privacy budget already spent.");
        }
    }

    /// <summary>Held during each charge, so that a reservation cannot overlap with one.</summary>
    public Lock Gate { get; } = new();

    public IReadOnlyList<PrivacyEvent> Spent => Gate.Read(() => EventsOf(_steps));

    /// <summary>Opens the ledger in a data set's state directory.</summary>
    public static ExampleLedger In(string state) => new(Path.Combine(state, "example-ledger.json"));

    /// <summary>
    /// Charges a use of the site's examples to the privacy budget, unless the budget would be exceeded. The examples must not
    /// be used until the charge is recorded.
    /// </summary>
    /// <param name="budget">The site's budget; null for no limit.</param>
    /// <param name="reserved">Returns what the budget must also have room for.</param>
    /// <returns>Null if the charge was recorded; otherwise the reason for the refusal.</returns>
    /// <exception cref="IOException">The ledger file could not be written, so the examples must not be used.</exception>
    public string? Charge(
        IReadOnlyList<PrivacyEvent> uses, IPrivacyAccountant accountant, ExampleBudget? budget,
        Func<PrivacyEvent[]>? reserved = null)
    {
        lock (Gate)
        {
            var after = new Dictionary<PrivacyEvent, long>(_steps);
            foreach (PrivacyEvent use in uses)
            {
                Add(after, use);
            }

            if (after.Count > KindsMax)
            {
                return $"this site's privacy ledger is full: it can record at most {KindsMax} distinct configurations of "
                    + "private training";
            }

            PrivacyEvent[] held = reserved?.Invoke() ?? [];
            if (budget is not null && !(accountant.Epsilon([.. EventsOf(after), .. held], budget.Delta) <= budget.EpsilonMax))
            {
                return "it would exceed this site's example-level privacy budget"
                    + (held is [] ? "" : ", part of which another run has reserved");
            }

            LedgerLine[] lines = [.. EventsOf(after).Select(LedgerLine.Of)];
            Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(_path))!);
            DurableFile.Replace(_path, file => JsonSerializer.Serialize(file, lines, LedgerJson.Default.LedgerLineArray), disk: _disk);
            _steps = after;
            return null;
        }
    }

    /// <summary>
    /// Adds a use of the examples to the counts, which are keyed by the privacy event of a single step or a single DP-FTRL
    /// noise tree.
    /// </summary>
    private static void Add(Dictionary<PrivacyEvent, long> steps, PrivacyEvent use)
    {
        (PrivacyEvent kind, long count) = use switch
        {
            PrivacyEvent.SampledGaussian s => ((PrivacyEvent)new PrivacyEvent.SampledGaussian(s.NoiseMultiplier, s.SamplingRate, 1), s.Count),
            PrivacyEvent.Tree t => (new PrivacyEvent.Tree(t.NoiseMultiplier, t.Steps, 0, t.Participations, t.Separation), t.Restarts + 1L),
            _ => throw new ArgumentException($"{use} is not an example-level privacy event.", nameof(use)),
        };
        long sum = checked(steps.GetValueOrDefault(kind) + count);

        // The number of noise trees of one kind must fit in 32 bits, because the accountant receives it as an integer number of
        // restarts.
        steps[kind] = kind is PrivacyEvent.Tree && sum > int.MaxValue ? throw new OverflowException(
            "the number of noise trees of one kind exceeds the 32-bit limit") : sum;
    }

    /// <summary>Returns the events in a fixed order: sampled steps, then noise trees, each in ascending order.</summary>
    private static PrivacyEvent[] EventsOf(Dictionary<PrivacyEvent, long> steps) =>
    [
        .. steps.Where(entry => entry.Key is PrivacyEvent.SampledGaussian).Select(entry => (Kind: (PrivacyEvent.SampledGaussian)entry.Key, Count: entry.Value))
            .OrderBy(entry => (entry.Kind.NoiseMultiplier, entry.Kind.SamplingRate))
            .Select(entry => new PrivacyEvent.SampledGaussian(entry.Kind.NoiseMultiplier, entry.Kind.SamplingRate, entry.Count)),
        .. steps.Where(entry => entry.Key is PrivacyEvent.Tree).Select(entry => (Kind: (PrivacyEvent.Tree)entry.Key, Count: entry.Value))
            .OrderBy(entry => (entry.Kind.NoiseMultiplier, entry.Kind.Steps, entry.Kind.Participations, entry.Kind.Separation))
            .Select(entry => new PrivacyEvent.Tree(
                entry.Kind.NoiseMultiplier, entry.Kind.Steps, (int)(entry.Count - 1), entry.Kind.Participations, entry.Kind.Separation)),
    ];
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
[JsonSerializable(typeof(LedgerLine[]))]
internal sealed partial class LedgerJson : JsonSerializerContext;
