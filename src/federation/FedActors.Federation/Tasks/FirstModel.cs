namespace FedActors.Federation.Tasks;

/// <summary>Creates the model of round 0, from a file or from the run's random seed.</summary>
internal static class FirstModel
{
    /// <summary>Creates the model for examples of which only the shape is known.</summary>
    public static ModelVector Create(FederationOptions options, InputShape inputs)
    {
        ModelOptions model = options.Model;
        if (model.Kind == ModelKind.None)
        {
            return CreateFlat(model);
        }

        if (!model.IsBuiltInNetwork)
        {
            ModelSpec spec = ModelSpecs.Of(model, inputs.Features, Math.Max(1, inputs.Classes), inputs.Classes > 0);
            return Create(options, spec, options.Data.SchemaInForce?.ListScarceFeatures());
        }

        PictureShape? picture = PictureShape.Of(inputs.Picture ?? []);
        ModelVector drawn = ProcessTask.FirstNetwork(options, picture, inputs.Features, inputs.Classes);
        return FindGiven(model, drawn.Shape) ?? drawn;
    }

    /// <param name="idleFeatures">The features that may never be trained. Their weights begin at zero.</param>
    public static ModelVector Create(FederationOptions options, ModelSpec spec, int[]? idleFeatures)
    {
        if (FindGiven(options.Model, spec.Shape) is { } given)
        {
            return given;
        }

        ModelVector model = spec.Initialise(options.Seed);
        Span<float> weights = model[spec.TensorOf(0, "weight")];
        foreach (int feature in idleFeatures ?? [])
        {
            for (int start = 0; start < weights.Length; start += spec.Features)
            {
                weights[start + feature] = 0;
            }
        }

        return model;
    }

    /// <summary>Creates the vector of <c>model.kind = none</c>.</summary>
    public static ModelVector CreateFlat(ModelOptions model) => new(ModelShape.Flat(model.Parameters));

    /// <summary>
    /// Loads the initial model from the configured file, if there is one. A node's configuration has no digest for this file,
    /// and a node needs the file only if part of the model is frozen.
    /// </summary>
    public static ModelVector? FindGiven(ModelOptions model, ModelShape shape) =>
        model.From is { } from && (from.Digest is not null || model.Trained.Count > 0) ? from.Open(shape) : null;

    /// <exception cref="MalformedInputException">A tensor name pattern does not match any tensor of the model.</exception>
    public static ModelPart? FindPart(ModelOptions model, ModelVector first)
    {
        try
        {
            return model.Trained.Count == 0 ? null : new ModelPart(first, model.Trained);
        }
        catch (ArgumentException error)
        {
            throw new MalformedInputException("training.parameters", $"{error.Message}.");
        }
    }
}
