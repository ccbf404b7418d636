namespace FedActors.Core;

internal static class LockedReads
{
    /// <summary>What can be read while nobody writes.</summary>
    public static T Read<T>(this Lock gate, Func<T> read)
    {
        lock (gate)
        {
            return read();
        }
    }
}
