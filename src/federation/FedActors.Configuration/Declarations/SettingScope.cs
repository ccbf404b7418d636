namespace FedActors.Configuration.Declarations;

/// <summary>The kinds of file in which a setting can appear.</summary>
[Flags]
internal enum SettingPlace
{
    None = 0,
    Run = 1,
    Simulate = 2,
    Seed = 4,
    Start = 8,
    Node = 16,
    Region = 32,

    /// <summary>The stored settings of a run, which seed nodes write.</summary>
    Store = 64,

    /// <summary>Any file that describes a whole run.</summary>
    RunFile = Run | Simulate | Seed | Start,

    AnyFile = RunFile | Node | Region,
}

/// <summary>
/// A parsed configuration and the kind of file that it represents, such as a run file or a node's configuration file. If
/// several kinds are given, the configuration may be used as any of them.
/// </summary>
internal sealed record SettingUse(SettingPlace Place, FederationOptions Options, ConfigSection Root);

/// <param name="Words">The condition as shown to users, such as <c>run.late = carry</c>.</param>
internal sealed record SettingCondition(string Words, Func<SettingUse, bool> Holds);

/// <summary>
/// The kinds of file in which a setting takes effect, and under which conditions. The setting takes effect if at least one of
/// the cases applies.
/// </summary>
internal sealed record SettingScope(IReadOnlyList<(SettingPlace Places, SettingCondition[] Conditions)> Cases)
{
    private static readonly (SettingPlace Place, string Brief, string Words)[] Names =
    [
        (SettingPlace.Run, "run", "a file for fedactors run"),
        (SettingPlace.Simulate, "simulate", "a file for fedactors simulate"),
        (SettingPlace.Seed, "seed", "a seed node's file"),
        (SettingPlace.Start, "start", "a file for fedactors start"),
        (SettingPlace.Node, "node", "a node's file"),
        (SettingPlace.Region, "region", "a region's file"),
        (SettingPlace.Store, "store", "the store, where the seed nodes write it"),
    ];

    /// <summary>
    /// Whether a file that uses the setting outside its scope cannot be loaded. Otherwise it gets a warning, and
    /// <see cref="SettingEntry.Protection"/> decides whether a run may begin.
    /// </summary>
    public bool IsStrict { get; init; }

    /// <summary>
    /// Returns a sentence that suggests an alternative to the setting, or null if the message only needs to state the setting's
    /// scope.
    /// </summary>
    public Func<SettingUse, string?>? Advice { get; init; }

    public SettingScope Strictly => this with { IsStrict = true };

    /// <summary>The scope as shown in the documentation, such as <c>run, seed with run.late = carry</c>.</summary>
    public string Words => string.Join("; ", Cases.Select(each => string.Join(" with ", new[]
    {
        each.Places == SettingPlace.AnyFile ? "everywhere" : string.Join(", ", Names.Where(name => each.Places.HasFlag(name.Place)).Select(name => name.Brief)),
        string.Join(" and ", each.Conditions.Select(condition => condition.Words)),
    }.Where(part => part.Length > 0))));

    public static SettingScope Of(SettingPlace places) => new([(places, [])]);

    /// <summary>Returns a scope that covers every kind of file, provided that the condition holds.</summary>
    public static SettingScope When(string words, Func<SettingUse, bool> holds) => new([(SettingPlace.AnyFile, [new SettingCondition(words, holds)])]);

    public static SettingScope operator &(SettingScope left, SettingScope right) => Joined(left, right,
    [
        .. left.Cases.SelectMany(_ => right.Cases, (a, b) => (Places: a.Places & b.Places, (SettingCondition[])[.. a.Conditions, .. b.Conditions]))
            .Where(each => each.Places != SettingPlace.None),
    ]);

    public static SettingScope operator |(SettingScope left, SettingScope right) => Joined(left, right, [.. left.Cases, .. right.Cases]);

    public bool Holds(SettingUse use) => Cases.Any(each => (each.Places & use.Place) != 0 && each.Conditions.All(condition => condition.Holds(use)));

    public bool Has(SettingPlace place) => Cases.Any(each => (each.Places & place) != 0);

    /// <summary>Explains why the setting has no effect in <paramref name="use"/>, and where it belongs.</summary>
    public string Explain(SettingUse use)
    {
        string[] unmet =
        [
            .. Cases.Where(each => (each.Places & use.Place) != 0)
                .Select(each => string.Join(" and ", each.Conditions.Where(condition => !condition.Holds(use)).Select(condition => condition.Words))).Distinct(),
        ];
        string here = Names.FirstOrDefault(name => name.Place == use.Place).Words ?? "this file";
        SettingPlace places = Cases.Aggregate(SettingPlace.None, (all, each) => all | each.Places);
        string why = unmet.Length > 0 ? $"it applies only with {string.Join(", or with ", unmet)}" : $"it belongs in {WordsOf(places)}";
        return $"has no effect in {here}: {why}. {Advice?.Invoke(use)}".TrimEnd();
    }

    private static string WordsOf(SettingPlace places) => places.HasFlag(SettingPlace.RunFile)
        ? "the run file, which is read by a seed node or by fedactors start, run or simulate"
        : string.Join(" or ", Names.Where(name => places.HasFlag(name.Place)).Select(name => name.Words));

    private static SettingScope Joined(SettingScope left, SettingScope right, IReadOnlyList<(SettingPlace, SettingCondition[])> cases) =>
        new(cases) { IsStrict = left.IsStrict || right.IsStrict, Advice = left.Advice ?? right.Advice };
}
