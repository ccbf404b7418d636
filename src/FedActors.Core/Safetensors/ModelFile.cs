namespace FedActors.Core.Safetensors;

internal static class ModelFile
{
    // So little is hashed at once in less time than a hash in pieces takes to begin.
    private const int SmallMax = 1 << 12;

    /// <summary>The model's name: SHA-256 of its safetensors file without notes, computed without making the file.</summary>
    /// <param name="model">float32[d]; every bit counts, the sign of zero and the payload of NaN too.</param>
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
