namespace FedActors.Export.Receivers;

/// <summary>One metric value of a round.</summary>
/// <param name="Name">The metric's name, such as <c>accuracy</c>.</param>
internal readonly record struct Figure(string Name, double Value)
{
    /// <summary>
    /// 1 if the value describes the previous round's model, which sites evaluate at the start of a round; 0 if it describes
    /// this round.
    /// </summary>
    public int RoundsBack { get; init; }
}
