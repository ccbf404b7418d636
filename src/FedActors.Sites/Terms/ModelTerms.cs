namespace FedActors.Sites.Terms;

/// <summary>The settings of a run's model section that nodes must share.</summary>
internal sealed record ModelTerms(ModelKind Kind, IReadOnlyList<int> Hidden, Activation Activation, Normalisation Normalisation, int Groups)
{
    /// <summary>The loss function, needed for prediction; null in the terms that are sent to nodes.</summary>
    public Loss? Loss { get; init; }

    /// <summary>The tensors to train; null for all.</summary>
    public IReadOnlyList<string>? Trained { get; init; }

    /// <summary>The layers of a CNN; null for other model kinds and from seed nodes of earlier releases.</summary>
    public IReadOnlyList<string>? Layers { get; init; }

    public static ModelTerms Of(ModelOptions model) => new(model.Kind, model.Hidden, model.Activation, model.Normalisation, model.Groups)
    {
        Trained = model.Trained.Count == 0 ? null : model.Trained, Layers = model.Kind == ModelKind.Cnn ? model.Layers : null,
    };

    /// <summary>Applies the run's model to a node's options. The node keeps its own choice of trainer process.</summary>
    public ModelOptions Over(ModelOptions own) => own with
    {
        Kind = own.IsOfProcess ? own.Kind : Kind, Hidden = Hidden, Activation = Activation, Normalisation = Normalisation, Groups = Groups,
        Trained = Trained ?? [], Layers = Layers ?? own.Layers,
    };
}
