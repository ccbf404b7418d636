using System.Numerics.Tensors;

namespace FedActors.Serving;

/// <summary>Chooses the engine for the kind of model in a file.</summary>
internal static class ModelEngines
{
    // This project cannot reference the one that needs libtorch.
    private const string BuiltInNetworks = "FedActors.TorchJobs.BuiltInNetworks, FedActors.Torch.Jobs";

    /// <exception cref="MalformedInputException">The file is damaged.</exception>
    public static ModelEngine Create(SavedModel model)
    {
        if (model.ReadTrees() is { } trees)
        {
            return new TreeEngine(model.Path, trees);
        }

        if (model.ReadAuto() is { } auto)
        {
            return new AutoEngine(model.Path, auto);
        }

        if (model.ReadFitted() is { } fitted)
        {
            return new FittedEngine(model.Path, fitted);
        }

        if (model.Card.Architecture is { Kind: "cnn" or "resnet18" or "lstm" })
        {
            var network = new Lazy<IFeatureScorer>(() => LoadBuiltIn(model));
            return new NetworkEngine(model.Path, model.Card.Schema, () => network.Value);
        }

        if (model.NeedsOwnCode())
        {
            model.ReadWeights();
            return new NetworkEngine(model.Path, model.Card.Schema, () => throw new InvalidModelException(
                $"{model.Path} holds the weights of your own network. Give it that network with WithModule<TModule>(), from the "
                + "package FedActors.Torch."));
        }

        TrainedModel dense = model.ReadDense();
        if (!TensorPrimitives.IsFiniteAll<float>(dense.Parameters.Values))
        {
            throw new MalformedInputException(model.Path, "some weights are not finite, so the file is damaged or its training "
                + "has diverged.");
        }

        return new NetworkEngine(model.Path, model.Card.Schema, () => new DenseScorer(dense));
    }

    private static IFeatureScorer LoadBuiltIn(SavedModel model)
    {
        Type loader = Type.GetType(BuiltInNetworks) ?? throw new InvalidModelException(
            $"{model.Path} holds a {model.Card.Architecture!.Kind}, which needs libtorch. Add the package FedActors.Torch.");
        return ((INetworkLoader)Activator.CreateInstance(loader)!).Load(model);
    }
}

/// <summary>Loads a built-in network that needs libtorch.</summary>
internal interface INetworkLoader
{
    /// <returns>A thread-safe scorer.</returns>
    IFeatureScorer Load(SavedModel model);
}
