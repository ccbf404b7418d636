namespace FedActors.Core;

internal static class LockedReads
{
    /// <summary>Calls <paramref name="read"/> while holding the lock.</summary>
    public static T Read<T>(this Lock gate, Func<T> read)
    {
        lock (gate)
        {
            return read();
        }
    }
}
