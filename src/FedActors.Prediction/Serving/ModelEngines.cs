using System.Numerics.Tensors;

namespace FedActors.Serving;

/// <summary>Loads the model in a file for serving.</summary>
internal static class ModelEngines
{
    // This project cannot reference the one that needs libtorch.
    private const string BuiltInNetworks = "FedActors.TorchJobs.BuiltInNetworks, FedActors.Torch.Jobs";

    /// <exception cref="MalformedInputException">The file is damaged.</exception>
    public static ModelEngine Create(SavedModel model)
    {
        if (model.LoadStudyModel(out _) is { } loaded)
        {
            return new ModelEngine(model.Path, loaded);
        }

        if (model.Card.Architecture is { Kind: "cnn" or "resnet18" or "lstm" })
        {
            return ModelEngine.ForNetwork(model.Path, model.Card.Schema, () => LoadBuiltIn(model));
        }

        if (model.NeedsOwnCode())
        {
            model.ReadWeights();
            return ModelEngine.ForNetwork(model.Path, model.Card.Schema, () => throw new InvalidModelException(
                $"{model.Path} holds the weights of your own network. Give it that network with WithModule<TModule>(), from the "
                + "package FedActors.Torch."));
        }

        TrainedModel dense = model.ReadDense();
        if (!TensorPrimitives.IsFiniteAll<float>(dense.Parameters.Values))
        {
            throw new MalformedInputException(model.Path, "some weights are not finite, so the file is damaged or its training "
                + "has diverged.");
        }

        return new ModelEngine(model.Path, dense.Card.Schema is null ? null : NetworkModel.Load(dense));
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
