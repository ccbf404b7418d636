namespace FedActors.Analyses.Pooling.Binning;

/// <summary>
/// Maps a float32 to an order-preserving int32 key, so that all keys with a common bit prefix form an interval of values.
/// </summary>
internal static class FloatKey
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Of(float value) => Flip(BitConverter.SingleToInt32Bits(value));

    public static float ValueOf(int key) => BitConverter.Int32BitsToSingle(Flip(key));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int Flip(int bits) => bits ^ ((bits >> 31) & int.MaxValue);
}
