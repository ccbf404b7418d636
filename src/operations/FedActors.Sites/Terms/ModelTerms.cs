namespace FedActors.Sites.Terms;

/// <summary>The settings in a run's model section that must be the same on all nodes.</summary>
internal sealed record ModelTerms(ModelKind Kind, IReadOnlyList<int> Hidden, Activation Activation, Normalisation Normalisation, int Groups)
{
    /// <summary>The loss function, needed for prediction; null in the terms that are sent to nodes.</summary>
    public Loss? Loss { get; init; }

    /// <summary>The tensors to train; null for all.</summary>
    public IReadOnlyList<string>? Trained { get; init; }

    /// <summary>The layers of a CNN; null for other model kinds, or if the seed node is of an earlier release.</summary>
    public IReadOnlyList<string>? Layers { get; init; }

    /// <summary>Whether the model may have the running statistics of batch normalisation.</summary>
    [JsonIgnore]
    public bool MayHaveStatistics => Normalisation == Normalisation.Batch || new ModelOptions { Kind = Kind }.IsKnownToSites;

    /// <inheritdoc cref="ModelOptions.IsOfProcess"/>
    [JsonIgnore]
    public bool IsOfProcess => new ModelOptions { Kind = Kind }.IsOfProcess;

    public static ModelTerms Of(ModelOptions model) => new(model.Kind, model.Hidden, model.Activation, model.Normalisation, model.Groups)
    {
        Trained = model.Trained.Count == 0 ? null : model.Trained, Layers = model.Kind == ModelKind.Cnn ? model.Layers : null,
    };

    /// <summary>
    /// Applies the run's model settings to a node's options. The node's trainer process settings are preserved.
    /// </summary>
    public ModelOptions Over(ModelOptions own) => own with
    {
        Kind = own.IsOfProcess ? own.Kind : Kind, Hidden = Hidden, Activation = Activation, Normalisation = Normalisation, Groups = Groups,
        Trained = Trained ?? [], Layers = Layers ?? own.Layers,
    };
}
