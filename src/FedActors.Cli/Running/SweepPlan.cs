namespace FedActors.Cli.Running;

/// <summary>The trials of a sweep, validated before the first one starts.</summary>
/// <param name="Options">The run's options without the swept settings.</param>
/// <param name="By">The metric that ranks the trials, or null for the default.</param>
internal sealed record SweepPlan(FederationOptions Options, IReadOnlyList<SweptSetting> Settings, Sweep Sweep, ModelMeasure? By)
{
    public const string Grid = "grid", Drawn = "random", Halving = "halving";

    public const string TreeCount = "model.trees.count";

    public const int TrialsUsual = 20;

    public bool IsOfTrees => Options is StudyOptions;

    /// <summary>The unit in which a trial's length is measured: "tree" or "round".</summary>
    public string Unit => IsOfTrees ? "tree" : "round";

    /// <exception cref="UsageException">A setting cannot be swept, or the ranking metric does not apply to this run.</exception>
    public static SweepPlan Of(
        string path, ScenarioOverrides overrides, string[] tries, string? search, int? trials, ModelMeasure? by,
        bool isOnCluster = false)
    {
        bool isOfTrees = TreeSettings.AreIn(ConfigurationLoader.Load(path, Scenario.SettingsOf(overrides)));
        string lengthPath = isOfTrees ? TreeCount : "run.rounds";
        int LengthOf(FederationOptions run) => isOfTrees ? run.Model.Trees.Count : run.Run.RoundsMax;
        FederationOptions options = Read([]);
        try
        {
            SweptSetting[] settings = [.. tries.Select(SweptSetting.Parse).Select(setting => WithFractions(setting, Read))];
            bool isListed = trials is null && settings.All(setting => setting.Range is null);
            search ??= isListed ? Grid : Drawn;
            if ((Conflict(settings, overrides, search, trials, lengthPath) ?? Unmeasurable(by, options.Data)) is { } conflict)
            {
                throw new UsageException(conflict);
            }

            IReadOnlyList<Trial> sets = search == Grid || (search == Halving && isListed) ? Sweep.Grid(settings) : Sweep.Random(settings, Math.Min(trials ?? TrialsUsual, Sweep.TrialsMax), options.Seed);
            bool triesRounds = settings.Any(setting => setting.Path == lengthPath);
            Trial[] all = [.. sets.Select(trial => Read(trial.Settings) is var own && triesRounds
                ? trial with { Rounds = LengthOf(own) } : trial)];
            return new SweepPlan(options, settings, search == Halving ? Sweep.Halving(all, LengthOf(options))
                : Sweep.Whole(all, LengthOf(options)), by ?? options.Run.BestBy);
        }
        catch (FormatException error)
        {
            throw new UsageException(error.Message);
        }

        FederationOptions Read(IReadOnlyList<string> tried)
        {
            try
            {
                ScenarioOverrides changes = overrides with { Settings = [.. overrides.Settings, .. tried] };
                return isOfTrees ? ReadTrees(ConfigurationLoader.Load(path, Scenario.SettingsOf(changes)), isOnCluster)
                    : Scenario.ReadOptions(path, changes).Options;
            }
            catch (HoconException error) when (tried.Count > 0)
            {
                throw new FormatException(tried.Aggregate(error.Message, (message, setting) => message.Replace($"--set {setting}", $"--try {setting}", StringComparison.Ordinal)));
            }
        }
    }

    /// <summary>
    /// Reads the options of a boosted-tree run in the same way that the sweep's trials do, without opening any table.
    /// </summary>
    public static FederationOptions ReadTrees(ConfigSection root, bool isOnCluster)
    {
        // A trial's settings may name another kind of model.
        bool isLocalStudy = !isOnCluster && StudyRun.IsIn(root);
        FederationOptions options = isLocalStudy ? StudyRun.ReadLocal(root) : TabularSettings.Reader.Read(root);
        HostSettings.RejectUnknown(root);
        return options;
    }

    /// <summary>
    /// Treats a range with integer bounds, such as 0..1, as continuous if the swept setting accepts fractional values.
    /// </summary>
    private static SweptSetting WithFractions(SweptSetting setting, Func<IReadOnlyList<string>, FederationOptions> read)
    {
        if (setting.Range is not { IsWhole: true } range)
        {
            return setting;
        }

        try
        {
            read([setting.Assign((range.Low + 0.5).ToString(CultureInfo.InvariantCulture) + range.Unit)]);
            return setting with { Range = range with { IsWhole = false } };
        }
        catch (FormatException)
        {
            return setting;
        }
    }

    private static string? Conflict(SweptSetting[] settings, ScenarioOverrides overrides, string search, int? trials,
        string rounds)
    {
        bool Tries(string path) => settings.Any(setting => setting.Path == path);
        return settings.GroupBy(setting => setting.Path).FirstOrDefault(same => same.Count() > 1) is { Key: { } twice } ?
            $"--try names {twice} twice; list all its values in one --try."
            : search == Grid && trials is not null ? "--search grid tries every combination: remove --trials, or use --search "
                + "random or halving."
            : Tries(rounds) && search == Halving ? "--search halving determines how long each trial trains: remove --try "
                + $"{rounds}, or use --search grid or random."
            : Tries(rounds) && overrides.Rounds is not null ? $"--rounds applies to all trials, but --try varies {rounds}; "
                + "remove one of them."
            : Tries("seed") && overrides.Seed is not null ? "--seed applies to all trials, but --try varies the random seed; "
                + "remove one of them."
            : null;
    }

    /// <summary>
    /// Returns the reason why the metric does not apply to the data's label type, or null if it does apply. The check is
    /// skipped if only the sites have the data.
    /// </summary>
    private static string? Unmeasurable(ModelMeasure? by, DataOptions data) =>
        by is { } measure && data.Source != DataSource.Declared && FileRules.OfOtherKind(measure, data) is { } why ? $"--by is {measure.Name()}, but {why}" : null;
}
