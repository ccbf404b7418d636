namespace FedActors.Learning.Tabular;

/// <summary>Reads the first layer of a dense model by the contract of <see cref="ScarceInput"/>.</summary>
internal static class ScarceWeights
{
    /// <summary>Returns the equivalent model for rows in which a category sets only one feature. It must not be saved.</summary>
    public static TrainedModel ResolveScarceLevels(this TrainedModel model)
    {
        ScarceInput[] levels = Array.FindAll(ScarceInput.List(model.Card.Schema), input => input.Usual is not null);
        if (levels is [])
        {
            return model;
        }

        var resolved = new ModelVector(model.Parameters.Shape, model.Parameters.Values.ToArray());
        Span<float> weights = resolved[model.Spec.TensorOf(0, "weight")];
        foreach (ScarceInput level in levels)
        {
            for (int start = 0; start < weights.Length; start += model.Spec.Features)
            {
                weights[start + level.Feature] += weights[start + level.Usual.GetValueOrDefault()];
            }
        }

        return model with { Parameters = resolved };
    }
}
