namespace FedActors.Analyses.Binning;

/// <summary>Maps a float32 to an int32 with the same order, so that a prefix of the key is an interval of values.</summary>
internal static class FloatKey
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Of(float value) => Flip(BitConverter.SingleToInt32Bits(value));

    public static float ValueOf(int key) => BitConverter.Int32BitsToSingle(Flip(key));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int Flip(int bits) => bits ^ ((bits >> 31) & int.MaxValue);
}
