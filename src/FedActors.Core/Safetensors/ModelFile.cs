namespace FedActors.Core.Safetensors;

internal static class ModelFile
{
    /// <summary>The name of the model in a run's directory.</summary>
    public const string UsualName = "model.safetensors";

    // The size up to which hashing in one call is faster than setting up an incremental hash.
    private const int SmallMax = 1 << 12;

    /// <summary>
    /// Returns the model's identity: the SHA-256 digest of its safetensors file without metadata. No file is written.
    /// </summary>
    /// <param name="model">float32[d]. Every bit affects the digest, including the sign of zero and NaN payloads.</param>
    public static Sha256Digest Digest(ModelVector model)
    {
        if (model.Dimension <= SmallMax && SafetensorsWriter.LengthOf(model) <= SmallMax)
        {
            return Sha256Digest.Of(SafetensorsWriter.ToArray(model));
        }

        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        SafetensorsWriter.Write(hash.AppendData, model, metadata: null);
        return new Sha256Digest(hash.GetHashAndReset());
    }
}
