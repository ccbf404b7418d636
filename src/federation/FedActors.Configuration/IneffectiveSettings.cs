namespace FedActors.Configuration;

/// <summary>Checks the settings of a configuration against their declared scopes.</summary>
internal static class IneffectiveSettings
{
    // Placeholder entries for the simulator's sections. The simulator declares the settings inside them.
    private static readonly (string Path, SettingEntry Entry)[] OfWorld =
    [
        .. FederationReader.SimulatorSections.Select(name => (name, new SettingEntry(name, "", "section", "", []) { Scope = SettingScope.Of(SettingPlace.Simulate) })),
    ];

    /// <summary>
    /// Finds the ineffective settings of a run file. <c>fedactors run</c> reports simulator sections separately.
    /// </summary>
    /// <param name="more">The settings that the caller reads in addition to the run's settings.</param>
    /// <exception cref="HoconException">A setting with a strict scope is used outside that scope.</exception>
    public static IneffectiveSetting[] In(
        SettingPlace place, ConfigSection root, FederationOptions options, SettingFile? more = null)
    {
        // A simulated folder's run file is also that of a seed node.
        var use = new SettingUse(options.ReadsSiteData ? place | SettingPlace.Seed : place, options, root);
        return
        [
            .. place.HasFlag(SettingPlace.Store) ? [] : PrivacyReview.Check(root, options),
            .. place.HasFlag(SettingPlace.Store) ? [] : options.Reader.Module.ListIneffective(root, options),
            .. Find([.. ListOfRun(options), .. place == SettingPlace.Run ? [] : OfWorld, .. more?.Settings ?? []], root,
                _ => use),
        ];
    }

    /// <summary>
    /// Finds the ineffective settings of a seed node's or region's file. Settings in an included run file are accepted if nodes
    /// or single-process runs may use them.
    /// </summary>
    /// <inheritdoc cref="In"/>
    public static IneffectiveSetting[] InSeed(ConfigSection root, SeedOptions seed)
    {
        SettingPlace own = seed.Upstream.Count > 0 ? SettingPlace.Region : SettingPlace.Seed;
        SettingPlace shared = own | SettingPlace.Seed
            | (seed.Federation.Data.Source == DataSource.Declared ? SettingPlace.None : SettingPlace.Run | SettingPlace.Simulate | SettingPlace.Node);
        HashSet<string> runFiles = RunFilesOf(root, seed.Federation, ReferenceConfiguration.Seed);
        IneffectiveSetting[] found =
        [
            .. seed.Federation.Reader.Module.ListIneffective(root, seed.Federation),
            .. Find([.. ListOfRun(seed.Federation), .. OfWorld, .. ReferenceConfiguration.Seed.Settings], root,
                origin => new SettingUse(runFiles.Contains(origin.File) ? shared : own, seed.Federation, root)),
        ];

        // A region's file may repeat the settings of the parent run, whose seed nodes apply and check them.
        return own == SettingPlace.Region
            ? Array.ConvertAll(found, setting => setting with { Protects = false, IsExcluded = false })
            : found;
    }

    /// <summary>
    /// Finds the ineffective settings of a node's file. An included run file is checked by the seed nodes instead.
    /// </summary>
    /// <inheritdoc cref="In"/>
    public static IneffectiveSetting[] InNode(ConfigSection root, NodeOptions node)
    {
        var use = new SettingUse(SettingPlace.Node, node.Federation, root);
        SettingFile own = node.Federation.Reader.NodeReference;
        HashSet<string> runFiles = RunFilesOf(root, node.Federation, own);
        IEnumerable<IneffectiveSetting> OfDataSet(NamedDataSet set) => Find(
            ListOfRun(node.Federation).Where(each => each.Path.StartsWith("data.", StringComparison.Ordinal))
                .Select(each => ($"node.data-sets.{set.Name}.{each.Path["data.".Length..]}", each.Entry with { Scope = each.Entry.Scope?.Strictly })),
            root, _ => use with { Options = node.Federation with { Data = set.Data } });
        return
        [
            .. Find([.. ListOfRun(node.Federation), .. OfWorld, .. own.Settings], root,
                origin => runFiles.Contains(origin.File) ? null : use),
            .. node.DataSets.SelectMany(OfDataSet),
        ];
    }

    /// <summary>Returns the settings that are ineffective in every variant of a file, such as every trial of a sweep.</summary>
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

    /// <param name="useOf">Returns how a setting from the given origin is used, or null if another process checks it.</param>
    private static IEnumerable<IneffectiveSetting> Find(
        IEnumerable<(string Path, SettingEntry Entry)> settings, ConfigSection root, Func<HoconOrigin, SettingUse?> useOf)
    {
        foreach ((string path, SettingEntry entry) in settings.Where(each => root.HasValue(each.Path)))
        {
            HoconOrigin origin = root.OriginOf(path);
            if (entry.IsRetired)
            {
                yield return new IneffectiveSetting(path, origin, "is retired, and its value is now fixed. Remove it.");
                continue;
            }

            SettingUse? use = useOf(origin);
            string? ignored = use is null ? null : ExplainIgnored(path, use.Options);
            if (ignored is not null)
            {
                if (!use!.Place.HasFlag(SettingPlace.Store) && !IsDefault(path, entry, root))
                {
                    yield return new IneffectiveSetting(path, origin, ignored)
                    {
                        Protects = Protects(path, entry, use),
                        IsExcluded = use.Place != SettingPlace.Node && use.Options.RefusesIgnored,
                    };
                }

                continue;
            }

            if (entry.Scope is not { } scope || use is null || scope.Holds(use))
            {
                continue;
            }

            // A setting that has its default value is not reported, because some files list every setting. The exception is a
            // run setting in a node's or region's file, where even the default value may contradict the run's value.
            bool contradictsRun = use.Place is SettingPlace.Node or SettingPlace.Region && !scope.Has(use.Place);
            if (contradictsRun || !IsDefault(path, entry, root))
            {
                yield return scope.IsStrict ? throw root.Error(path, $"it {scope.Explain(use)}")
                    : new IneffectiveSetting(path, origin, scope.Explain(use)) { Protects = Protects(path, entry, use) };
            }
        }
    }

    private static bool Protects(string path, SettingEntry entry, SettingUse use) =>
        entry.Protection?.Holds(use) == true && !IsDefault(path, entry, use.Root);

    private static IEnumerable<(string Path, SettingEntry Entry)> ListOfRun(FederationOptions options) =>
        options.Reader.RunReference.Settings;

    private static string? ExplainIgnored(string path, FederationOptions options) =>
        options.Run.IsEvaluation && EvaluationRun.Ignores(path)
            ? "has no effect with run.rounds = 0, which trains nothing."
            : options.ExplainIgnored(path);

    private static bool IsDefault(string path, SettingEntry entry, ConfigSection root) =>
        entry.IsDefault?.Invoke(path.LastIndexOf('.') is > 0 and var dot ? root.Section(path[..dot]) : root) == true;

    /// <summary>
    /// Returns the files that only describe a run. Such a file sets the run's name or a <c>run</c> setting, and has no settings
    /// that are specific to a seed node or node.
    /// </summary>
    private static HashSet<string> RunFilesOf(ConfigSection root, FederationOptions options, SettingFile host)
    {
        IEnumerable<string> FilesOf(IEnumerable<string> paths) =>
            paths.Where(root.HasValue).Select(root.OriginOf).Where(origin => origin.Line > 0).Select(origin => origin.File);
        return
        [
            .. FilesOf(ListOfRun(options).Select(each => each.Path)
                    .Where(path => path == "name" || path.StartsWith("run.", StringComparison.Ordinal)))
                .Except(FilesOf(host.Settings.Select(each => each.Path))),
        ];
    }
}
