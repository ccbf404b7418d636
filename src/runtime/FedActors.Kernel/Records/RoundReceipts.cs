using System.Collections;

namespace FedActors.Core.Receipts;

/// <summary>The receipts covered by a round's record, in record order, and their Merkle tree.</summary>
internal sealed class RoundReceipts : IReadOnlyList<SignedReceipt>
{
    private readonly IReadOnlyList<SignedReceipt> _receipts;
    private readonly Sha256Digest[] _leaves;

    public RoundReceipts(IReadOnlyList<SignedReceipt> receipts)
    {
        ArgumentOutOfRangeException.ThrowIfZero(receipts.Count);
        _receipts = receipts;
        _leaves = [.. receipts.Select(receipt => receipt.Leaf)];
        Root = MerkleTree.Root(_leaves);
    }

    public Sha256Digest Root { get; }

    public int Count => _receipts.Count;

    public SignedReceipt this[int index] => _receipts[index];

    /// <summary>Countersigns all receipts with one signature. Call this method after the round is committed.</summary>
    /// <param name="seed">The aggregator's identity.</param>
    public IReadOnlyList<CountersignedReceipt> Countersign(RoundNumber round, Sha256Digest record, ISiteTrust seed)
    {
        byte[] certificate = seed.Certificate;
        byte[] signature = seed.Sign(CountersignedReceipt.TextOf(round, Count, Root, record));
        IReadOnlyList<IReadOnlyList<Sha256Digest>> proofs = MerkleTree.Proofs(_leaves);
        return [.. _receipts.Select((receipt, index) => new CountersignedReceipt(receipt, record, round, Root, index, Count, proofs[index], certificate, signature))];
    }

    public IEnumerator<SignedReceipt> GetEnumerator() => _receipts.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
