using System.Collections;

namespace FedActors.Analyses.SavedModels.TreeModels;

/// <summary>
/// Trees in the form of <see cref="TreeCodec"/>, which takes a fifth of their memory. They are decoded at their first use, so a
/// query can carry many models, or the same one again, at little cost. Thread-safe.
/// </summary>
internal sealed class EncodedTrees : IReadOnlyList<Tree>
{
    /// <exception cref="InvalidDataException">The bytes are not a sequence of trees.</exception>
    public EncodedTrees(byte[] bytes) => (Bytes, Count) = (bytes, TreeCodec.Count(bytes));

    public byte[] Bytes { get; }

    public int Count { get; }

    private Tree[] Trees => field ??= TreeCodec.Decode(Bytes);

    public Tree this[int index] => Trees[index];

    public IEnumerator<Tree> GetEnumerator() => Trees.AsEnumerable().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
