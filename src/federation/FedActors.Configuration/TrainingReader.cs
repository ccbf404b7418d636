namespace FedActors.Configuration;

/// <summary>Completes the stated settings of a run that trains in rounds, or those of a node.</summary>
internal static class TrainingReader
{
    private static readonly string[] ScriptTraining = ["learning-rate", "epochs", "batch-size"];

    /// <param name="usual">The defaults.</param>
    /// <param name="shared">If given, receives the conflicts, which the caller reports with its own.</param>
    public static TrainingOptions Read(ConfigSection root, FederationOptions usual, SettingRules? shared)
    {
        SettingRules rules = shared ?? new();
        var options = new TrainingOptions(usual.Reader.ReadStated(root, usual, usual.Strategy.Catalogue.IsOpen));
        RequireRounds(root, options.Model);
        new FileRules(rules, root, options, isNode: false).AddStatedTraining();
        options = DefaultMasks.Add(root, AutomaticDefaults.Add(root, options));

        options = usual.Reader.Module.CompleteTraining(root, CapCohort(root, AdoptFirstModel(options)));
        options = options.Run.RoundsMax == 0 ? EvaluationRun.Complete(options) : options;
        options = AskForMetrics(AutomaticRun.Complete(root, options));
        options = PacedRun.Complete(root, options with
        {
            Run = RuleSettings.WithQuorum(DeriveRounds(root, options, rules), isSet: root.Section("run").HasValue("uploads-min")),
            StatedTraining = options.Model.IsOfScript ? ListStatedTraining(root) : [],
        });

        new FileRules(rules, root, options, isNode: false).AddTraining();
        if (shared is null)
        {
            FileRules.Require(root, rules);
        }

        if (!rules.Conflicts.Any())
        {
            options.Run.Validated();
        }

        return options;
    }

    /// <summary>A node's file may include a run file of any kind, but the node receives its tasks from the seed nodes.</summary>
    /// <param name="usual">The defaults.</param>
    public static TrainingOptions ReadForNode(ConfigSection root, FederationOptions usual)
    {
        var rules = new SettingRules();
        var options = new TrainingOptions(usual.Reader.ReadStated(root, usual, isOpen: true));
        new FileRules(rules, root, options, isNode: true).AddStatedTraining();

        options = usual.Reader.Module.ReduceForNode(options, usual);
        RequireRounds(root, options.Model);

        // Nodes that divide one table must hold out the seed node's test rows. A site's own table is split as each run asks.
        options = options.Data.Centres > 1 ? AutomaticDefaults.AddSplit(root, options) : options;
        options = options with
        {
            StatesUnmaskedRun = root.HasValue("name") && DefaultMasks.AreExcluded(root, options, isNode: true),
            IsAutomatic = false, Chosen = [], Run = options.Run with { RoundsMax = Math.Max(1, options.Run.RoundsMax) },
        };

        // These apply to all of a round's updates together, so a single node can neither enforce nor violate them.
        RunOptions own = DeriveRounds(root, options, rules) with
        {
            Rule = null, Privacy = null, Encryption = null, Selection = new(),
        };
        options = PacedRun.Complete(root, options with { Run = own });
        options = options with { Run = options.Run with { CohortSize = Math.Max(own.CohortSize, own.UploadsMin) } };

        new FileRules(rules, root, options, isNode: true).AddTraining();
        FileRules.Require(root, rules);
        options.Run.Validated();
        return options;
    }

    /// <summary>Refuses the other kinds of run, for a command that only trains in rounds.</summary>
    /// <exception cref="HoconException">The file describes another kind of run.</exception>
    public static TrainingOptions Require(ConfigSection root, FederationOptions options) =>
        options as TrainingOptions ?? throw options.RefuseAsTraining(root);

    private static void RequireRounds(ConfigSection root, ModelOptions model)
    {
        if (!model.IsTrainedInRounds)
        {
            throw root.Error("model.kind",
                $"found {SettingType.Kebab(model.Kind)}, a kind of run that this program has not installed. Use a model that is "
                + "trained in rounds, such as mlp.");
        }
    }

    /// <summary>
    /// Computes the digest of the initial weights and adopts the schema stored with them. The weights are valid only for the
    /// column scaling that they were trained with.
    /// </summary>
    private static TrainingOptions AdoptFirstModel(TrainingOptions options)
    {
        if (options.Model.From is not { } from)
        {
            return options;
        }

        from = from.Identified(out ModelCard card);
        bool hasTables = options.Data.IsTable || options.Data.Source == DataSource.Declared;
        if (options.Data is { Source: DataSource.Pictures, Pictures.Grey: null } data && card.Schema?.Picture?.Channels == 1)
        {
            options = options with { Data = data with { Pictures = data.Pictures with { Grey = true } } };
        }

        return options with
        {
            Model = options.Model with { From = from },
            Data = options.Data with { Schema = options.Data.Schema?.Continue(card.Schema) ?? (hasTables ? card.Schema : null) },
        };
    }

    /// <summary>Caps the default cohort size at the number of sites.</summary>
    private static TrainingOptions CapCohort(ConfigSection root, TrainingOptions options)
    {
        bool takesAll = options.Run.SelectsAll
            || (!root.Section("run").HasValue("cohort") && options.Data.Centres < options.Run.CohortSize);
        return takesAll ? options with { Run = options.Run with { CohortSize = options.Data.Centres } } : options;
    }

    private static TrainingOptions AskForMetrics(TrainingOptions options)
    {
        LocalTraining local = options.Run.Local with
        {
            // If the leader has no test examples, it asks the sites to measure the run.best-by metric.
            Measure = (options.Data.Source, options.Run.BestBy) switch
            {
                (_, ModelMeasure.Named) or (DataSource.None, ModelMeasure.Loss or ModelMeasure.Accuracy) => null,
                (DataSource.Declared or DataSource.None, var by) => by,
                _ => null,
            },
            WantsMetrics = options is { Model.IsOfSiteCode: true, DrawsUpdates: false, Run.Privacy: null }
                && options.Run is { Versions: null } or { Encryption: null },
        };
        return options with { Run = options.Run with { Local = local } };
    }

    /// <summary>Returns the options of the rounds with what the other sections imply.</summary>
    private static RunOptions DeriveRounds(ConfigSection root, TrainingOptions options, SettingRules rules)
    {
        LocalTraining local = options.Run.Local with { GradientOnly = options.Strategy.IsFedSgd };
        return options.Run with
        {
            RunId = options.Name,
            Seed = options.Seed,
            Local = options.Strategy.Create(local) is { TrainsPlainly: true, HasPersonalModels: false } ? local
                : local with { Strategy = local.Strategy ?? options.Strategy.Terms },
            Population = options.Data.Centres,
            IsLedByApp = options.Run.IsLedByApp && options.Model.Kind == ModelKind.Flower,
            GrowsValueLimit = options.Model.IsOfSiteCode && root.Bool(
                "run.update-value-grows", options.Data.Source == DataSource.None && !root.HasValue("run.update-value-max")),
            SitesKeepState = options.Model.IsOfScript,
            TrainsAssembly = options.Model.Kind == ModelKind.Module,
            ServerSchedule = options.Strategy.Schedule.Over(options.Run.RoundsMax),
            HeartbeatInterval = options.Clients.HeartbeatInterval,
            Privacy = options.Run.Privacy is { } promise ? PrivacySettings.Complete(rules, promise, options) : null,
            Encryption = options.Run.AdaptsRing && !root.HasValue("aggregation.weight-max")
                ? options.Run.Encryption! with { WeightMax = AggregationSettings.WeightLimit } : options.Run.Encryption,
        };
    }

    private static string[] ListStatedTraining(ConfigSection root) =>
        [.. ScriptTraining.Where(name => root.HasValue($"training.{name}")).Select(name => name.Replace('-', '_'))];
}
