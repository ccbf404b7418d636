namespace FedActors.Promises.Tests.Checks;

/// <summary>A promise, written once for all kinds of model.</summary>
/// <param name="Title">The promise in the manual's table.</param>
internal sealed record Check(string Name, string Title, Variants Variants, params Exemption[] Exemptions)
{
    /// <param name="run">
    /// Takes a kind and a random seed, and throws <see cref="BrokenPromiseException"/> if the promise is broken.
    /// </param>
    public Check(string name, string title, Action<Kind, int> run, params Exemption[] exemptions)
        : this(name, title, Variants.Create<string>(_ => ["the only one"], (kind, seed, _) => run(kind, seed)), exemptions)
    {
    }

    public static IReadOnlyList<(string Subject, Check[] Checks)> BySubject { get; } =
    [
        ("Tables",
        [
            new("ordinary", "Is close to a pooled fit, and beats any single site", TableChecks.LearnsOrdinaryRows),
            new("awkward", "The same on awkward data", TableChecks.LearnsAwkwardRows) { CountSeeds = CountTables },
            new("program", "The same as a C# job on files", TableChecks.LearnsInProgram),
            new("program-rows", "The same on a program's arrays and one-hot vectors", TableChecks.LearnsFromPrograms,
                Exemption.NoColumns, Exemption.NamedColumns) { CountSeeds = _ => 2 },
        ]),
        ("Scores",
        [
            new("score", "Its stated score holds on fresh rows", ScoreChecks.ScoreHolds, Exemption.NoTestRows)
            {
                CountSeeds = CountTables,
            },
            new("own-metric", "A TorchSharp loop's own metric is right", ScoreChecks.OwnMetricHolds, Exemption.NoLoop),
            new("same-test-rows", "Has the test rows of the other kinds", ScoreChecks.TestRowsAreShared,
                Exemption.NoColumns, Exemption.NoTestRows, Exemption.OwnSplit),
            new("stable-test-rows", "Keeps its test rows when the data change", ScoreChecks.TestRowsStay,
                Exemption.NoTestRows, Exemption.OwnSplit) { CountSeeds = kind => kind == Kind.Trees ? 3 : 1 },
            new("seen-rows", "Says if a later score is on rows that it may have seen", ScoreChecks.NamesSeenRows,
                Exemption.NoColumns),
        ]),
        ("Findings",
        [
            new("leakage", "Names a leaking column", FindingChecks.NamesLeakage, Exemption.NoColumns),
            new("copies", "Asks about a site whose table was appended twice", FindingChecks.NamesCopies,
                Exemption.NoColumns, Exemption.LatestRows),
            new("reversed-label", "Asks about a reversed label", FindingChecks.NamesReversedLabel, Exemption.NoClasses),
            new("other-unit", "Asks about a site with another unit", FindingChecks.NamesOtherUnit,
                Exemption.NoColumns, Exemption.OwnLevel),
        ]),
        ("Changing sites",
        [
            new("straggler", "Survives a straggler", AttendanceChecks.Survives(FaultKind.Straggler)),
            new("dropout", "Survives a dropout", AttendanceChecks.Survives(FaultKind.Dropout), Exemption.FixedSites),
            new("newcomer", "Learns from a newcomer", AttendanceChecks.LearnsFromNewcomer, Exemption.FixedSites)
            {
                WarnedPass = WarnedPass.NewClass,
            },
            new("absent-site", "Starts without a site that never comes", AttendanceChecks.StartsWithoutSite,
                Exemption.FixedSites),
            new("turns", "Trains if the sites are never all online", AttendanceChecks.Survives(FaultKind.Turns),
                Exemption.FixedSites),
            new("failover", "Survives a killed leader", AttendanceChecks.Survives(FaultKind.KilledLeader)),
            new("several-faults", "Survives two or three faults together", AttendanceChecks.SurvivesSeveral,
                Exemption.FixedSites),
            new("account", "Names each of these faults with its site and cause", AccountChecks.NamesFaults,
                Exemption.FixedSites),
        ]),
        ("Deep networks",
        [
            new("deep", "Five deep networks are close to pooled training", DeepChecks.MatchesPooled, Exemption.NoLoop),
            new("deep-faults", "At unlike sites, they survive three faults together", DeepChecks.SurvivesFaults,
                Exemption.NoLoop),
        ]),
        ("Rehearsal",
        [
            new("events", "The simulator shows these events", RehearsalChecks.ShowsEvents),
            new("same-method", "The simulator trains as a cluster does", RehearsalChecks.MatchesCluster)
            {
                CountSeeds = kind => Exemption.FixedSites.Covers(kind) ? 1 : 2,
            },
        ]),
        ("Disclosure",
        [
            new("extreme", "Hides a person's extreme value", DisclosureChecks.HidesExtreme, Exemption.NoColumns),
            new("rare-words", "Hides a rare category and a rare word", DisclosureChecks.HidesRareWords),
            new("codes", "Hides people's codes", DisclosureChecks.HidesCodes),
        ]),
        ("Uses",
        [
            new("predict", "Predicts the same from the command and from C#", UseChecks.PredictsAlike),
            new("own-type", "Scores the C# type with a vector that it was trained on", UseChecks.ScoresItsOwnType,
                Exemption.NoColumns, Exemption.NamedColumns),
            new("shift", "Asks about new rows in another unit", UseChecks.WarnsOfShift, Exemption.NoColumns, Exemption.OwnLevel),
            new("explain", "Explains a prediction", UseChecks.Explains, Exemption.TorchNetwork),
            new("export", "Exports to ONNX", UseChecks.Exports, Exemption.TorchNetwork, Exemption.NeedsHistory),
            new("rescore", "Can be scored at the sites later", UseChecks.IsScoredAtSites),
            new("take-home", "Reaches every site that trained it", UseChecks.ReachesSites),
            new("site-model", "Combines with a site's own model, and keeps these uses", UseChecks.AdaptsToSite,
                Exemption.TorchNetwork, Exemption.NoSiteLevel),
        ]),
    ];

    public static IEnumerable<Check> All => BySubject.SelectMany(each => each.Checks);

    /// <summary>Returns how many of the first seeds every test run draws. <see cref="Cell.UsualSeeds"/> adds others.</summary>
    public Func<Kind, int> CountSeeds { get; init; } = _ => 1;

    /// <summary>Null if every usual draw keeps the promise without a warning.</summary>
    public WarnedPass? WarnedPass { get; init; }

    public Exemption? FindExemption(Kind kind) => Array.Find(Exemptions, exemption => exemption.Covers(kind));

    /// <summary>The later seeds repeat the awkward tables with specialties. One kind of each engine draws those.</summary>
    private static int CountTables(Kind kind) => kind switch
    {
        TorchKind => 1,
        _ when kind == Kind.Trees => TableChecks.ListAwkwardTables(kind).Length,
        _ => kind.Shapes.Length - 1,
    };
}
