namespace FedActors.Configuration.Validation;

/// <summary>The defaults of <c>training.automatic</c> for models that are trained in rounds.</summary>
internal static class AutomaticRun
{
    private const string Rounds = "run.rounds", Late = "run.late", Schedule = "strategy.schedule";
    private const string Optimizer = "strategy.name", ServerRate = "strategy.server-learning-rate", Epochs = "training.epochs";
    private const string Batch = "training.batch-size", Rate = "training.learning-rate", Decay = "training.weight-decay";
    private const string SiteOptimizer = "training.optimizer", Steps = "training.steps-max";

    // This is no setting. A stored run without it was approved without a validation loss from code that loads its own data.
    private const string OwnValidation = "validation-rows";

    // These are bounds, which the sites approve. A run usually needs far less.
    private const int RoundsMax = 1000, EpochsMax = 20;

    /// <summary>Decides what the run chooses, and gives those settings their starting values.</summary>
    public static TrainingOptions Complete(ConfigSection root, TrainingOptions options)
    {
        if (options is not { IsAutomatic: true, DrawsUpdates: false, Run: { Versions: null, IsEvaluation: false } })
        {
            return options with { IsAutomatic = false, Chosen = [] };
        }

        options = options.Chosen.Count > 0 ? options : Started(options with { Chosen = [.. ChosenIn(root, options)] });
        var may = new AutomaticTraining(FamilyOf(options.Model), WhyNotValidated(options))
        {
            ChoosesOptimizer = options.Chooses(Optimizer),
            ChoosesServerRate = options.Chooses(Schedule),
            ChoosesLocalRate = options.Chooses(Rate),
            ChoosesSteps = options.Chooses(Epochs),
            ChoosesDecay = options.Chooses(Decay),
            ChoosesWaiting = options.Chooses(Late),
            IsPretrained = options.Model is { From: not null, IsKnownToSites: false },
            ChoosesEnd = options.Chooses(Rounds),
            ShortensTasks = options.Chooses(Steps),
            RoundsWithoutValidation = options.Chooses(OwnValidation) ? RunSettings.Defaults.RoundsMax : null,
            IsScript = options.Model.IsOfScript,
            FitsLastLayer = options.Model is { IsOfProcess: true, IsAdapted: false },
        };
        may = may with
        {
            SumsGradients = may is { ChoosesSteps: true, ChoosesLocalRate: true } && options.Chooses(Batch)
                && options.Run.Local is { Optimizer: LocalOptimizer.Sgd, Momentum: 0 }
                && options.Model is { IsOfProcess: false, Normalisation: not Normalisation.Batch },
        };
        may = may with
        {
            LengthensTasks = may is { Family: ModelFamily.Network, SumsGradients: false }
                && Array.TrueForAll([SiteOptimizer, Epochs, Batch, Rate, Decay, Schedule, Rounds], options.Chooses),
        };
        LocalTraining local = options.Run.Local with { Automatic = new(may.WhyNotValidated is null, may.ChoosesLocalRate) };
        return options with { Run = options.Run with { Automatic = may, Local = local } };
    }

    private static IEnumerable<string> ChosenIn(ConfigSection root, TrainingOptions options)
    {
        bool Unset(params string[] paths) => !paths.Any(root.HasValue);

        // Another server step expects the usual local training, so the local settings are chosen only with the optimiser.
        bool server = Unset(Optimizer, ServerRate) && !IsPrivate(options)
            && options is { Run.Rule: null, Model.IsAdapted: false };
        bool local = server && !options.Model.IsKnownToSites;
        (string Path, bool IsChosen)[] settings =
        [
            (Rounds, Unset(Rounds, "run.patience") && WhyNotValidated(options) is null),
            (Optimizer, server),
            (Schedule, Unset(Schedule, ServerRate)),
            (Epochs, local && Unset(Epochs, Steps)),
            (Steps, server && options.Model.IsKnownToSites && Unset(Epochs, Steps)),
            (OwnValidation, options.Data.Source == DataSource.None && WhyNotValidated(options) is null),
            (Late, local && Unset(Late, Epochs, Steps)),
            (Batch, local && Unset(Batch)),
            (Rate, local && Unset(Rate)),
            (SiteOptimizer, local && Unset(SiteOptimizer, "training.momentum", "training.clip-norm")),
            (Decay, local && Unset(Decay) && options is { Model.From: null, Run.Local.Optimizer: LocalOptimizer.Sgd }),
        ];
        return settings.Where(setting => setting.IsChosen).Select(setting => setting.Path);
    }

    private static TrainingOptions Started(TrainingOptions options)
    {
        T Either<T>(string path, T chosen, T stated) => options.Chooses(path) ? chosen : stated;

        LocalTraining local = options.Run.Local;
        double rate = local.Optimizer == LocalOptimizer.Adam ? 0.001 : options.Model.Kind == ModelKind.Resnet18 ? 0.0002 : 0.002;
        return options with
        {
            TableDefaults = [.. options.TableDefaults.Where(path => !options.Chooses(path))],
            Strategy =
                options.Strategy with { Schedule = Either(Schedule, new StrategyOptions().Schedule, options.Strategy.Schedule) },
            Run = options.Run with
            {
                RoundsMax = Either(Rounds, RoundsMax, options.Run.RoundsMax),
                Local = local with
                {
                    Epochs = Either(Epochs, EpochsMax, local.Epochs), BatchSize = Either(Batch, 32, local.BatchSize),
                    LearningRate = Either(Rate, rate, local.LearningRate),
                },
            },
        };
    }

    private static ModelFamily FamilyOf(ModelOptions model) => model.Kind switch
    {
        ModelKind.Linear => ModelFamily.LinearRegression,
        ModelKind.Logistic or ModelKind.Softmax => ModelFamily.LinearClassifier,
        _ => model.IsKnownToSites ? ModelFamily.Own : ModelFamily.Network,
    };

    private static bool IsPrivate(TrainingOptions options) => options.Run is not { Privacy: null, Local.ExamplePrivacy: null };

    private static string? WhyNotValidated(TrainingOptions options)
    {
        if (IsPrivate(options))
        {
            return "the privacy budget does not pay for validation losses";
        }

        bool isStoredWithout = options is { Data.Source: DataSource.None, Chosen.Count: > 0 } && !options.Chooses(OwnValidation);
        if (isStoredWithout || options.Model.IsAdapted)
        {
            return "your code loads its own data";
        }

        return options.Strategy.Create(options.Run.Local) is { HasGlobalModel: false } or { HasPersonalModels: true }
            ? $"with {options.Strategy.Name} each site has its own model" : null;
    }
}
