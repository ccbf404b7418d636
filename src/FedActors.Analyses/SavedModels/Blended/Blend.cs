namespace FedActors.Analyses.SavedModels.Blended;

/// <summary>How a site's model follows from the centred margins of the global model and of its own.</summary>
/// <param name="Offsets">One for a number, or one for each class of the own model.</param>
internal sealed record Blend(float GlobalWeight, float OwnWeight, float[] Offsets)
{
    /// <summary>The own model by itself.</summary>
    public static Blend Alone { get; } = new(0, 1, []);

    public bool IsAlone => Offsets is [];
}
