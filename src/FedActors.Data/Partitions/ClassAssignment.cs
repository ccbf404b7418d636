namespace FedActors.Learning.Partitions;

/// <summary>How centres come by their classes where each has only a few.</summary>
public enum ClassAssignment
{
    /// <summary>Drawn for each centre.</summary>
    Random,

    /// <summary>Centre i has class i as its first, counted round; the others are drawn.</summary>
    FirstDeterministic,

    /// <summary>Centre i has the classes i, i + 1, ..., counted round.</summary>
    Deterministic,
}
