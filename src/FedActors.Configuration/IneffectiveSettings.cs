namespace FedActors.Configuration;

/// <summary>A setting that is written where it has no effect.</summary>
/// <param name="Problem">Why it has none, and where it belongs.</param>
internal sealed record IneffectiveSetting(string Path, HoconOrigin Origin, string Problem)
{
    public override string ToString() => $"{Origin}: {Path} {Problem}";
}

/// <summary>Compares what a configuration sets with the scopes of the declarations.</summary>
internal static class IneffectiveSettings
{
    private static readonly (string Path, SettingEntry Entry)[] OfRun = [.. ReferenceConfiguration.Run.Settings];

    // The simulator declares what is in these sections.
    private static readonly (string Path, SettingEntry Entry)[] OfWorld =
    [
        .. FederationReader.SimulatorSections.Select(name => (name, new SettingEntry(name, "", "section", "", []) { Scope = SettingScope.Of(SettingPlace.Simulate) })),
    ];

    /// <summary>Those of a run's file. <c>fedactors run</c> has a line of its own for the simulator's sections.</summary>
    /// <param name="more">The settings that the reader has beside those of a run.</param>
    /// <exception cref="HoconException">One of them is refused outside its scope.</exception>
    public static IneffectiveSetting[] In(SettingPlace place, ConfigSection root, FederationOptions options, SettingFile? more = null) =>
        [.. Find([.. OfRun, .. place == SettingPlace.Run ? [] : OfWorld, .. more?.Settings ?? []], root, _ => new SettingUse(place, options, root))];

    /// <summary>Those of a seed's or a region's file. The run's file that it includes may also serve nodes and trials.</summary>
    /// <inheritdoc cref="In"/>
    public static IneffectiveSetting[] InSeed(ConfigSection root, SeedOptions seed)
    {
        SettingPlace own = seed.Upstream.Count > 0 ? SettingPlace.Region : SettingPlace.Seed;
        SettingPlace shared = own | SettingPlace.Seed
            | (seed.Federation.Data.Source == DataSource.Declared ? SettingPlace.None : SettingPlace.Run | SettingPlace.Simulate | SettingPlace.Node);
        HashSet<string> runFiles = RunFilesOf(root, ReferenceConfiguration.Seed);
        return
        [
            .. Find([.. OfRun, .. OfWorld, .. ReferenceConfiguration.Seed.Settings], root,
                origin => new SettingUse(runFiles.Contains(origin.File) ? shared : own, seed.Federation, root)),
        ];
    }

    /// <summary>Those of a node's file. The run's file that it includes is for the seeds to check.</summary>
    /// <inheritdoc cref="In"/>
    public static IneffectiveSetting[] InNode(ConfigSection root, NodeOptions node)
    {
        var use = new SettingUse(SettingPlace.Node, node.Federation, root);
        HashSet<string> runFiles = RunFilesOf(root, ReferenceConfiguration.Node);
        IEnumerable<IneffectiveSetting> OfDataSet(NamedDataSet set) => Find(
            OfRun.Where(each => each.Path.StartsWith("data.", StringComparison.Ordinal))
                .Select(each => ($"node.data-sets.{set.Name}.{each.Path["data.".Length..]}", each.Entry with { Scope = each.Entry.Scope?.Strictly })),
            root, _ => use with { Options = node.Federation with { Data = set.Data } });
        return
        [
            .. Find([.. OfRun, .. OfWorld, .. ReferenceConfiguration.Node.Settings], root, origin => runFiles.Contains(origin.File) ? null : use),
            .. node.DataSets.SelectMany(OfDataSet),
        ];
    }

    /// <summary>Those that have no effect in any variant of a file, such as the trials of a sweep.</summary>
    public static IneffectiveSetting[] InAll(IEnumerable<IneffectiveSetting[]> variants)
    {
        IneffectiveSetting[]? common = null;
        foreach (IneffectiveSetting[] variant in variants)
        {
            common = [.. (common ?? variant).Where(setting => variant.Any(other => other.Path == setting.Path))];
            if (common.Length == 0)
            {
                break;
            }
        }

        return common ?? [];
    }

    /// <param name="useOf">How a setting that is written there is used; null if somebody else checks it.</param>
    private static IEnumerable<IneffectiveSetting> Find(
        IEnumerable<(string Path, SettingEntry Entry)> settings, ConfigSection root, Func<HoconOrigin, SettingUse?> useOf)
    {
        foreach ((string path, SettingEntry entry) in settings.Where(each => root.HasValue(each.Path)))
        {
            HoconOrigin origin = root.OriginOf(path);
            SettingUse? use = useOf(origin);
            string? ignored = use is { Options.Study: not null } ? StudyRun.WhyIgnored(path)
                : use is { Options.Run.IsEvaluation: true } && EvaluationRun.Ignores(path) ? "has no effect with run.rounds = 0, which trains nothing."
                : null;
            if (ignored is not null)
            {
                if (!use!.Place.HasFlag(SettingPlace.Store) && !IsDefault(path, entry, root))
                {
                    yield return new IneffectiveSetting(path, origin, ignored);
                }

                continue;
            }

            if (entry.Scope is not { } scope || use is null || scope.Holds(use))
            {
                continue;
            }

            // Files that list every setting repeat the defaults. In the file of a node or region even a default may contradict the run.
            bool contradictsRun = use.Place is SettingPlace.Node or SettingPlace.Region && !scope.Has(use.Place);
            if (contradictsRun || !IsDefault(path, entry, root))
            {
                yield return scope.IsStrict ? throw root.Error(path, $"it {scope.Explain(use)}") : new IneffectiveSetting(path, origin, scope.Explain(use));
            }
        }
    }

    private static bool IsDefault(string path, SettingEntry entry, ConfigSection root) =>
        entry.IsDefault?.Invoke(path.LastIndexOf('.') is > 0 and var dot ? root.Section(path[..dot]) : root) == true;

    /// <summary>The files that describe a run and no process: they name the run or set its rounds, and have none of the host's own settings.</summary>
    private static HashSet<string> RunFilesOf(ConfigSection root, SettingFile host)
    {
        IEnumerable<string> FilesOf(IEnumerable<string> paths) =>
            paths.Where(root.HasValue).Select(root.OriginOf).Where(origin => origin.Line > 0).Select(origin => origin.File);
        return
        [
            .. FilesOf(OfRun.Select(each => each.Path).Where(path => path == "name" || path.StartsWith("run.", StringComparison.Ordinal)))
                .Except(FilesOf(host.Settings.Select(each => each.Path))),
        ];
    }
}
