namespace FedActors.Configuration.Tabular;

/// <summary>
/// The training defaults for tables, which usually have few rows and need many epochs. The defaults depend only on the data, so
/// a run file trains the same way in a single process and on a cluster.
/// </summary>
internal static class TableTraining
{
    public const int Rounds = 200;

    /// <summary>The number of passes over a site's rows per round.</summary>
    public const int Epochs = 5;

    /// <summary>
    /// The learning rate of classifiers without hidden layers. Such models cannot diverge, and a high rate lets them learn rare
    /// classes sooner.
    /// </summary>
    public const double LearningRate = 0.3;

    private const string RoundsName = "run.rounds", EpochsName = "training.epochs", RateName = "training.learning-rate";
    private const string ScheduleName = "strategy.schedule.kind";

    /// <summary>
    /// Returns the defaults for a run file. If only the sites know what kind of data they have, the defaults for tables apply
    /// until the sites report it.
    /// </summary>
    public static FederationOptions Usual(ConfigSection root)
    {
        if (!MayHaveTables(root))
        {
            return HasTable(root) ? ForTables(root) : FederationSettings.Defaults;
        }

        FederationOptions usual = ForTables(root), other = FederationSettings.Defaults;
        (string Name, bool Differs)[] settings =
        [
            (RoundsName, usual.Run.RoundsMax != other.Run.RoundsMax),
            (EpochsName, usual.Run.Local.Epochs != other.Run.Local.Epochs),
            (RateName, usual.Run.Local.LearningRate != other.Run.Local.LearningRate),
            (ScheduleName, usual.Strategy.Schedule.Kind != other.Strategy.Schedule.Kind),
        ];
        return usual with { TableDefaults = [.. settings.Where(each => each.Differs && !root.HasValue(each.Name)).Select(each => each.Name)] };
    }

    /// <summary>
    /// Returns the defaults that earlier releases applied to a seed node's file. A run that started with these defaults keeps
    /// them.
    /// </summary>
    public static FederationOptions EarlierForSeed(ConfigSection root) => MayHaveTables(root) ? ForTables(root) : FederationSettings.Defaults;

    /// <summary>Replaces the defaults for tables with the general defaults, once it is known that no site has a table.</summary>
    public static T WithoutTables<T>(T run)
        where T : FederationOptions
    {
        FederationOptions other = FederationSettings.Defaults;
        FederationOptions From(string name) => run.TableDefaults.Contains(name) ? other : run;
        int rounds = From(RoundsName).Run.RoundsMax;
        LearningRateSchedule schedule = run.Strategy.Schedule with { Kind = From(ScheduleName).Strategy.Schedule.Kind };
        return run.TableDefaults.Count == 0 ? run : run with
        {
            TableDefaults = [],
            Strategy = run.Strategy with { Schedule = schedule },
            Run = run.Run with
            {
                RoundsMax = rounds,
                ServerSchedule = schedule.Over(rounds),
                Local = run.Run.Local with { Epochs = From(EpochsName).Run.Local.Epochs, LearningRate = From(RateName).Run.Local.LearningRate },
            },
        };
    }

    /// <summary>
    /// Returns the run's options with the defaults that were in effect for its committed rounds: either the table defaults or
    /// the general defaults.
    /// </summary>
    public static FederationOptions AsBegun(FederationOptions run, RegisteredRun known)
    {
        FederationOptions other = WithoutTables(run);
        if (other == run || other.Configuration != known.Configuration)
        {
            return run;
        }

        // The number of rounds is not part of the run identity, so compare it separately.
        return run.Configuration != known.Configuration
            || run.Reader.ReadStored(known).Run.RoundsMax == other.Run.RoundsMax ? other : run;
    }

    private static bool HasTable(ConfigSection root) => root.String("data.source", "") is "csv" or "sql";

    private static bool MayHaveTables(ConfigSection root) =>
        root.String("data.source", "") == "declared" && !root.HasValue("data.declared") && root.String("model.kind", "") is not ("cnn" or "resnet18" or "lstm");

    /// <summary>
    /// Returns the training defaults for tables. Returns the general defaults instead if extra epochs would spend privacy
    /// budget, if the strategy has no epochs, or if the file sets the epochs. The last case lets runs of earlier releases
    /// resume unchanged.
    /// </summary>
    private static FederationOptions ForTables(ConfigSection root)
    {
        FederationOptions usual = FederationSettings.Defaults;
        if (root.HasValue("privacy") || root.HasValue("training.example-privacy") || root.HasValue("run.mode")
            || StrategySettings.ReadName(root, "strategy.name", "") == StrategyOptions.FedSgdName)
        {
            return usual;
        }

        usual = usual with { Run = usual.Run with { RoundsMax = Rounds } };
        if (root.HasValue(EpochsName))
        {
            return usual;
        }

        bool isFlat = root.String("model.kind", "") is "softmax" or "logistic" && root.String("training.optimizer", "sgd") == "sgd";
        return usual with
        {
            Run = usual.Run with { Local = usual.Run.Local with { Epochs = Epochs, LearningRate = isFlat ? LearningRate : usual.Run.Local.LearningRate } },
            Strategy = usual.Strategy with { Schedule = usual.Strategy.Schedule with { Kind = ScheduleKind.Settle } },
        };
    }
}
