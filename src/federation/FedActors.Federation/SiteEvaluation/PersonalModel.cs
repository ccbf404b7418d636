using System.Numerics.Tensors;

namespace FedActors.Federation.SiteEvaluation;

/// <summary>A site's own version of a run's model. It never leaves the site.</summary>
/// <param name="Values">A vector of the same length as the global model's.</param>
internal sealed record PersonalModel(float[] Values, Personalisation Kind)
{
    private const string GlobalNote = "global_model", StrategyNote = "strategy", KindNote = "personalised";

    /// <summary>Whether the run's scores are this model's, because the global one is not meant to be used.</summary>
    public bool StandsForGlobal => Kind is Personalisation.Layers or Personalisation.Statistics;

    /// <summary>Returns null if the site should use the global model.</summary>
    /// <param name="adapting">The training settings. Its round is the one after the round that produced the model.</param>
    /// <param name="needsStatistics">See <see cref="ISiteStatistics.Adapt"/>.</param>
    public static PersonalModel? Build(
        LocalCentre centre, ISiteStatistics? statistics, Strategy strategy, TrainingTask adapting, ModelVector model,
        bool? needsStatistics, CancellationToken cancellation)
    {
        if (strategy.HasPersonalModels)
        {
            Personalisation kind = strategy.HasGlobalModel ? Personalisation.Whole : Personalisation.Layers;
            return new PersonalModel(FollowStrategy(centre, strategy, adapting, model, cancellation), kind);
        }

        if (!MayNeedStatistics(adapting.Local, model.Shape))
        {
            return null;
        }

        int length = SharedLayout.ModelLength(model.Dimension, strategy);
        TrainingTask last = adapting with { ValidationMin = centre.ValidationMin };
        if (statistics?.Adapt(last, model.Values[..length].ToArray(), needsStatistics) is not { } own)
        {
            return null;
        }

        return new PersonalModel(
            [.. own.Model, .. model.Values[length..]],
            own.IsChosenAlone ? Personalisation.StatisticsChosenAlone : Personalisation.Statistics);
    }

    /// <summary>A run with manual training has exactly the model that its settings state.</summary>
    public static bool MayNeedStatistics(LocalTraining local, ModelShape shape) =>
        local.Automatic is not null && shape.Statistics.Count > 0;

    /// <summary>Returns the kind of a model file and its run's strategy; null for other files, as of release 0.8.0.</summary>
    public static (Personalisation Kind, string Strategy)? Identify(IReadOnlyDictionary<string, string> notes) =>
        Enum.TryParse(notes.GetValueOrDefault(KindNote)?.Replace("-", ""), ignoreCase: true, out Personalisation kind)
        && notes.TryGetValue(StrategyNote, out string? strategy)
            ? (kind, strategy)
            : null;

    /// <summary>Returns the model's file.</summary>
    /// <param name="card">The global model's card.</param>
    public TensorFile Assemble(ModelCard card, ModelRest? rest, ModelShape received, Sha256Digest global, Strategy strategy)
    {
        // A site adapts its own model without noise.
        var notes = new Dictionary<string, string>((card with { Privacy = null, NeedsSiteStatistics = false }).ToNotes())
        {
            [GlobalNote] = global.ToString(),
            [StrategyNote] = strategy.Name,
            [KindNote] = SettingType.Kebab(Kind),
        };
        ModelShape shape = SharedLayout.ModelOf(received);
        TensorFile trained =
            TensorFile.Of(new ModelVector(shape, Values.Length == shape.Dimension ? Values : Values[..shape.Dimension]));
        return rest?.Join(trained, notes) ?? trained with { Notes = notes };
    }

    private static float[] FollowStrategy(
        LocalCentre centre, Strategy strategy, TrainingTask adapting, ModelVector model, CancellationToken cancellation)
    {
        // A personal model needs no privacy noise, because it never leaves the site.
        adapting = adapting with { Local = adapting.Local with { ExamplePrivacy = null } };
        var own = new float[model.Dimension];
        if (LocalRound.Personalise(centre, strategy, adapting, model, own, cancellation) is TrainingOutcome.Failed failed)
        {
            throw new InvariantBrokenException($"The personal model of {adapting.Client} could not be computed: {failed.Reason}");
        }

        TensorPrimitives.Add(own, model.Values, own);
        return own;
    }
}

/// <summary>What distinguishes a site's model from the global one.</summary>
internal enum Personalisation
{
    /// <summary>The strategy has trained a second model, as Ditto does.</summary>
    Whole,

    /// <summary>The strategy keeps some layers at the sites, as FedBN does.</summary>
    Layers,

    /// <summary>The run has found that each site needs its own statistics of batch normalisation.</summary>
    Statistics,

    /// <summary>The site has found that by itself, and reports only the global model's scores.</summary>
    StatisticsChosenAlone,
}
