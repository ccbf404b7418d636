namespace FedActors.Data.Examples;

/// <summary>The hashes that decide which examples are held out.</summary>
/// <param name="Features">Decides the test examples.</param>
/// <param name="WithOutcome">Decides the folds and the validation examples.</param>
internal readonly record struct ExampleHashes(ulong Features, ulong WithOutcome)
{
    public static ulong Compute(ReadOnlySpan<float> features) => ContentHash.Hash(MemoryMarshal.Cast<float, char>(features));

    public static ulong Compute(ReadOnlySpan<float> features, double outcome) =>
        ContentHash.Hash(MemoryMarshal.Cast<float, char>(features), BitConverter.DoubleToUInt64Bits(outcome));
}
