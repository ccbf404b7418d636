namespace FedActors.Sites.Terms;

/// <summary>The run's model section, as far as a node has to have it too.</summary>
internal sealed record ModelTerms(ModelKind Kind, IReadOnlyList<int> Hidden, Activation Activation, Normalisation Normalisation, int Groups)
{
    /// <summary>What is minimised, for whoever predicts with the model; null where only nodes are told.</summary>
    public Loss? Loss { get; init; }

    /// <summary>Which tensors are trained; null for all.</summary>
    public IReadOnlyList<string>? Trained { get; init; }

    /// <summary>The layers of a cnn; null for other kinds, and from seeds of earlier releases.</summary>
    public IReadOnlyList<string>? Layers { get; init; }

    public static ModelTerms Of(ModelOptions model) => new(model.Kind, model.Hidden, model.Activation, model.Normalisation, model.Groups)
    {
        Trained = model.Trained.Count == 0 ? null : model.Trained, Layers = model.Kind == ModelKind.Cnn ? model.Layers : null,
    };

    /// <summary>A node's options with the run's model in the place of its own. Which process trains it is the node's affair.</summary>
    public ModelOptions Over(ModelOptions own) => own with
    {
        Kind = own.IsOfProcess ? own.Kind : Kind, Hidden = Hidden, Activation = Activation, Normalisation = Normalisation, Groups = Groups,
        Trained = Trained ?? [], Layers = Layers ?? own.Layers,
    };
}
