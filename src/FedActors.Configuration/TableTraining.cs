namespace FedActors.Configuration;

/// <summary>
/// The defaults for training on tables: most have few rows, and a model needs many passes over them. They follow from the data alone, so
/// that a file trains the same way in one process and on a cluster.
/// </summary>
internal static class TableTraining
{
    public const int Rounds = 200;

    /// <summary>Passes over a centre's rows in each round.</summary>
    public const int Epochs = 5;

    /// <summary>The step of models that tell classes apart without hidden layers: they cannot run away, and find rare classes sooner.</summary>
    public const double LearningRate = 0.3;

    private const string RoundsName = "run.rounds", EpochsName = "training.epochs", RateName = "training.learning-rate";
    private const string ScheduleName = "strategy.schedule.kind";

    /// <summary>The defaults of a run's file. If only the sites know what the data are, they are those for tables until the sites have said it.</summary>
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

    /// <summary>The defaults that earlier releases gave a seed's file. Runs that began under them keep them.</summary>
    public static FederationOptions EarlierForSeed(ConfigSection root) => MayHaveTables(root) ? ForTables(root) : FederationSettings.Defaults;

    public static bool WasOtherForSeed(ConfigSection root) => HasTable(root) || (MayHaveTables(root) && root.Bool("training.synthetic", false));

    /// <summary>The run once it is known that no site has a table.</summary>
    public static FederationOptions WithoutTables(FederationOptions run)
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

    /// <summary>The run with the defaults that it has committed rounds with: those for tables, or the others.</summary>
    public static FederationOptions AsBegun(FederationOptions run, RegisteredRun known)
    {
        FederationOptions other = WithoutTables(run);
        if (other == run || other.Configuration != known.Configuration)
        {
            return run;
        }

        // The number of rounds is no part of the identity.
        return run.Configuration != known.Configuration
            || FederationReader.ReadText(known.Settings, $"settings of run {run.Name}").Run.RoundsMax == other.Run.RoundsMax ? other : run;
    }

    private static bool HasTable(ConfigSection root) => root.String("data.source", "") is "csv" or "sql";

    private static bool MayHaveTables(ConfigSection root) =>
        root.String("data.source", "") == "declared" && !root.HasValue("data.declared") && root.String("model.kind", "") is not ("cnn" or "resnet18" or "lstm");

    /// <summary>
    /// If passes cost privacy, or there are none, the defaults are those of other data. So are they if the file sets the number of passes,
    /// which is how runs of earlier releases resume as they began.
    /// </summary>
    private static FederationOptions ForTables(ConfigSection root)
    {
        FederationOptions usual = FederationSettings.Defaults;
        if (root.HasValue("privacy") || root.HasValue("training.example-privacy") || root.HasValue("run.mode")
            || root.String("strategy.name", "") == StrategyOptions.FedSgdName)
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
