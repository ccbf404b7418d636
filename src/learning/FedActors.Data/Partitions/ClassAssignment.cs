namespace FedActors.Learning.Partitions;

/// <summary>How classes are assigned to sites when each site has only a few classes.</summary>
internal enum ClassAssignment
{
    /// <summary>Each site's classes are chosen at random.</summary>
    Random,

    /// <summary>Site i has class i, modulo the number of classes. Its other classes are chosen at random.</summary>
    FirstDeterministic,

    /// <summary>Site i has classes i, i + 1, and so on, modulo the number of classes.</summary>
    Deterministic,
}
