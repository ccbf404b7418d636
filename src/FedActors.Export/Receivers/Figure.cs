namespace FedActors.Export.Receivers;

/// <summary>One number of a round.</summary>
/// <param name="Name">Such as accuracy.</param>
internal readonly record struct Figure(string Name, double Value)
{
    /// <summary>1 if it is of the model of the round before, which sites evaluate as a round begins; else 0.</summary>
    public int RoundsBack { get; init; }
}
