namespace FedActors.Network.Wire;

/// <summary>
/// A seed node's acknowledgement that an update is complete and matches its digest. Uploading the same update again returns the
/// same receipt.
/// </summary>
/// <param name="Body">SHA-256 of the update's little-endian float32[d].</param>
/// <param name="Bytes">The length of the file in bytes.</param>
/// <param name="ReceivedAt">When the last byte arrived, by the seed node's clock.</param>
internal sealed record UploadReceipt(ClientId Client, RoundNumber Round, int Attempt, int Slot, Sha256Digest Body, long Bytes, DateTimeOffset ReceivedAt)
{
    public TaskKey Key => new(Round, Attempt, Slot);

    public void Write(IBufferWriter<byte> destination) => WireJson.Write(this, destination);
}
