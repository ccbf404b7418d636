namespace FedActors.Learning.Models;

/// <summary>Keeps the first layer of a dense model to the contract of <see cref="ScarceInput"/>.</summary>
internal static class ScarceWeights
{
    /// <summary>Sets the weights of the scarce features of an initial model to zero, in place.</summary>
    public static ModelVector Clear(ModelSpec spec, ModelVector model, Schema? schema)
    {
        Span<float> weights = model[spec.TensorOf(0, "weight")];
        foreach (ScarceInput input in ScarceInput.List(schema))
        {
            for (int start = 0; start < weights.Length; start += spec.Features)
            {
                weights[start + input.Feature] = 0;
            }
        }

        return model;
    }

    /// <summary>Returns the equivalent model for rows in which each category sets only one feature.</summary>
    public static ModelVector Resolve(ModelSpec spec, ModelVector model, Schema? schema)
    {
        ScarceInput[] levels = Array.FindAll(ScarceInput.List(schema), input => input.Usual is not null);
        if (levels is [])
        {
            return model;
        }

        var resolved = new ModelVector(model.Shape, model.Values.ToArray());
        Span<float> weights = resolved[spec.TensorOf(0, "weight")];
        foreach (ScarceInput level in levels)
        {
            for (int start = 0; start < weights.Length; start += spec.Features)
            {
                weights[start + level.Feature] += weights[start + level.Usual.GetValueOrDefault()];
            }
        }

        return resolved;
    }
}
