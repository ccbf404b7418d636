namespace FedActors.Simulation.Network;

/// <summary>
/// Tracks which links between seed nodes, and between seed nodes and the store, are cut. Each direction is tracked separately.
/// </summary>
internal sealed class SeedLinks(int seeds)
{
    /// <summary>The index that denotes the store.</summary>
    public const int Store = -1;

    private readonly int[] _cuts = new int[(seeds + 1) * (seeds + 1)];

    /// <summary>
    /// Cuts one direction of a link. Cuts are counted, so the direction is restored only when every cut has been removed.
    /// </summary>
    public void Cut(int from, int to) => _cuts[PlaceOf(from, to)]++;

    /// <summary>Removes one cut from one direction of a link.</summary>
    public void Mend(int from, int to)
    {
        ref int cuts = ref _cuts[PlaceOf(from, to)];
        cuts = Math.Max(0, cuts - 1);
    }

    public void MendAll() => Array.Clear(_cuts);

    /// <summary>Whether the given direction of the link is cut.</summary>
    public bool IsCut(int from, int to) => _cuts[PlaceOf(from, to)] > 0;

    private int PlaceOf(int from, int to) => ((from + 1) * (seeds + 1)) + to + 1;
}
